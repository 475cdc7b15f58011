// Package web serves the pages of the dashboard on loopback, and keeps them current. It only reads.
//
// A [Page] turns what it reads into a [View], with html/template. The [Server] puts the view into the layout, and sends
// it to open tabs as a server-sent event when it has changed. It calls a page's [Look] once for all tabs that show the
// same address, and not at all while no tab does.
//
// The script assets/app.js applies an update to the document in place, so that focus, selection and
// scroll positions stay.
// It computes no verdict. Pages steer it with attributes:
//
//	id, data-key  identify an element among its siblings, when rows come, go or move
//	data-keep     an update leaves the element's attributes and content alone: a page's script owns them
//	data-copy     on a button: copies the text of the code element beside it
//
// An update keeps the attribute open of details, and the values of inputs. After it, the script sends the event
// "page-updated" to the document. The content security policy allows no style attribute and no inline script.
//
// The attribute data-state of the body is "live" only while the picture is current. Its other values are "connecting",
// "stale", "disconnected" and "paused"; with them the page loses its colors, and #trouble says why.
package web
