package overview

import (
	"cmp"
	"fmt"
	"slices"
)

// Sizes in the drawings. topology.html draws the content of boxes and Services to fit them.
const (
	boxWidth, boxHeight         = 220, 92
	serviceWidth, serviceHeight = 220, 48
	// caption is the room for the name at the top of a frame, pad that at its other sides, and gap that
	// between two frames.
	caption, pad, gap = 24, 10, 12
	// labelHeight is the room for the label of a link.
	labelHeight = 36
	// bend is the radius of the corners of arrows.
	bend = 10
)

type rect struct{ X, Y, W, H int }

func (r rect) right() int  { return r.X + r.W }
func (r rect) bottom() int { return r.Y + r.H }
func (r rect) midX() int   { return r.X + r.W/2 }
func (r rect) midY() int   { return r.Y + r.H/2 }

// drawing is a topology with coordinates: the data of topology.html.
type drawing struct {
	Class, Text string
	// X is the left edge.
	X, W, H  int
	Frames   []frame
	Boxes    []box
	Services []placedService
	Arrows   []arrow
}

// frame is a zone or a node.
type frame struct {
	rect
	Kind, Name string
}

// Room is the number of characters of the name that fit before the arrows to the first box.
func (f frame) Room() int { return (min(f.W, boxWidth+2*pad) - 60) * 10 / 64 }

type box struct {
	rect
	replica
	// LabelX and LabelY are where the label of the link starts.
	LabelX, LabelY int
}

type placedService struct {
	rect
	service
}

// Room is the number of characters that fit in a line.
func (s placedService) Room() int { return (s.W - 24) * 10 / 72 }

// arrow is a path that ends at X and Y, in the direction Angle. A broken one has a cross there instead of a head.
type arrow struct {
	Class, Path string
	X, Y, Angle int
	Broken      bool
}

// Drawings returns the replicas side by side and one below the other. The style shows the one that fits. In both, a
// replica keeps its place when the roles change.
func (t topology) Drawings() []drawing { return []drawing{t.drawWide(), t.drawTall()} }

// Size is the class that tells the style how much width the wide drawing needs.
func (t topology) Size() string {
	switch n := len(t.Replicas); {
	case n <= 3:
		return "few"
	case n <= 5:
		return "some"
	}

	return "many"
}

// replicasByZoneAndNode returns the replicas by zone and node, in the order of their first replicas.
func (t topology) replicasByZoneAndNode() (zones [][][]replica) {
	for _, zone := range groupBy(t.Replicas, func(r replica) string { return r.zone }) {
		zones = append(zones, groupBy(zone, func(r replica) string { return cmp.Or(r.Node, "/"+r.Name) }))
	}

	return zones
}

func groupBy(all []replica, key func(replica) string) (groups [][]replica) {
	for _, r := range all {
		if i := slices.IndexFunc(groups, func(g []replica) bool { return key(g[0]) == key(r) }); i >= 0 {
			groups[i] = append(groups[i], r)
		} else {
			groups = append(groups, []replica{r})
		}
	}

	return groups
}

// zoneMargins returns the room that the frames of zones take: none if no zone is known.
func (t topology) zoneMargins() (top, side int) {
	if slices.ContainsFunc(t.Replicas, func(r replica) bool { return r.zone != "" }) {
		return caption, pad
	}

	return 0, 0
}

func (d *drawing) addFrame(kind, name string, r rect) {
	if name != "" {
		d.Frames = append(d.Frames, frame{rect: r, Kind: kind, Name: name})
	}
}

func (d *drawing) primaryBox() (box, bool) {
	i := slices.IndexFunc(d.Boxes, func(b box) bool { return b.primary })
	if i < 0 {
		return box{}, false
	}

	return d.Boxes[i], true
}

// addRoutes adds an arrow from each Service to each of its replicas. i is the index of the Service.
func (d *drawing) addRoutes(draw func(i int, s placedService, b box) arrow) {
	for i, s := range d.Services {
		for _, b := range d.Boxes {
			if slices.Contains(s.to, b.Name) {
				a := draw(i, s, b)
				a.Class = "route " + s.Tone
				d.Arrows = append(d.Arrows, a)
			}
		}
	}
}

// addLinks adds an arrow from the primary to each secondary. The healthy links come last, so they
// cover the common part.
func (d *drawing) addLinks(draw func(primary, b box) arrow) {
	primary, hasPrimary := d.primaryBox()
	for _, healthy := range []bool{false, true} {
		for _, b := range d.Boxes {
			if l := b.Link; hasPrimary && l != nil && (l.Tone == toneOK) == healthy {
				linkArrow := draw(primary, b)
				linkArrow.Class = "link " + l.Mode + " " + l.Tone
				linkArrow.Broken = l.Broken
				d.Arrows = append(d.Arrows, linkArrow)
			}
		}
	}
}

// drawWide draws the Services above the replicas, and the links below them.
func (t topology) drawWide() drawing {
	const top = serviceHeight + 56
	result := drawing{Class: "wide", Text: t.Text()}
	zoneTop, zoneSide := t.zoneMargins()
	nodeTop := top + zoneTop

	nodeHeight := caption + boxHeight + pad
	x := 1
	for _, zone := range t.replicasByZoneAndNode() {
		zoneX := x
		x += zoneSide
		for _, node := range zone {
			result.addFrame("node", node[0].Node, rect{
				X: x,
				Y: nodeTop,
				W: pad + len(node)*(boxWidth+pad),
				H: nodeHeight,
			})

			for _, r := range node {
				result.Boxes = append(result.Boxes, box{
					rect:    rect{X: x + pad, Y: nodeTop + caption, W: boxWidth, H: boxHeight},
					replica: r,
					LabelX:  x + pad + 46,
					LabelY:  nodeTop + nodeHeight + zoneSide + 20,
				})
				x += boxWidth + pad
			}

			x += pad + gap
		}

		x += zoneSide
		result.addFrame("zone", zone[0][0].zone, rect{
			X: zoneX,
			Y: top,
			W: x - gap - zoneX,
			H: zoneTop + nodeHeight + zoneSide,
		})
	}

	slices.Reverse(result.Frames) // zones lie below their nodes
	framesBottom := nodeTop + nodeHeight + zoneSide
	servicesWidth := len(t.Services)*(serviceWidth+4*gap) - 4*gap
	result.W = x - gap + 1

	result.H = framesBottom + 2
	left := (result.W - servicesWidth) / 2
	for i, s := range t.Services {
		result.Services = append(result.Services, placedService{
			rect:    rect{X: left + i*(serviceWidth+4*gap), Y: 1, W: serviceWidth, H: serviceHeight},
			service: s,
		})
	}

	result.addRoutes(func(i int, s placedService, b box) arrow {
		to := b.right() - 32 + 16*i
		return arrow{Path: elbowDown(s.midX(), s.bottom(), s.bottom()+20+14*i, to, b.Y-6), X: to, Y: b.Y, Angle: 90}
	})

	if len(t.Replicas) > 1 {
		linkRailY := framesBottom + labelHeight + 18
		result.H = linkRailY + 4
		result.addLinks(func(p, b box) arrow {
			return arrow{
				Path:  detourDown(p.X+32, p.bottom(), linkRailY, b.X+32, b.bottom()+8),
				X:     b.X + 32,
				Y:     b.bottom(),
				Angle: -90,
			}
		})
	}

	result.widenTo(servicesWidth + 2)

	return result
}

// widenTo makes room on both sides for Services that are wider than the replicas.
func (d *drawing) widenTo(width int) {
	if width > d.W {
		d.X = (d.W - width) / 2
		d.W = width
	}
}

// drawTall draws the routes of the Services on the left of the replicas, and the links on their right.
func (t topology) drawTall() drawing {
	const left, width = 30, 340
	result := drawing{Class: "tall", Text: t.Text(), W: width}

	zoneTop, zoneSide := t.zoneMargins()
	y := 1
	for _, s := range t.Services {
		result.Services = append(result.Services, placedService{
			rect:    rect{X: left, Y: y, W: width - 2*left + 8, H: serviceHeight},
			service: s,
		})
		y += serviceHeight + gap
	}

	outer := rect{X: left, W: width - 2*left + 8}

	nodeX := outer.X + zoneSide
	nodeWidth := outer.W - 2*zoneSide
	for _, zone := range t.replicasByZoneAndNode() {
		zoneY := y
		y += zoneTop
		for _, node := range zone {
			nodeY := y
			y += caption
			for _, r := range node {
				result.Boxes = append(result.Boxes, box{
					rect:    rect{X: nodeX + pad, Y: y, W: nodeWidth - 2*pad, H: boxHeight},
					replica: r,
					LabelX:  nodeX + pad + 4,
					LabelY:  y + boxHeight + 17,
				})
				y += boxHeight + pad
				if len(t.Replicas) > 1 {
					y += labelHeight - 4
				}
			}

			result.addFrame("node", node[0].Node, rect{X: nodeX, Y: nodeY, W: nodeWidth, H: y - nodeY})
			y += gap
		}

		y += zoneSide
		result.addFrame("zone", zone[0][0].zone, rect{X: outer.X, Y: zoneY, W: outer.W, H: y - gap - zoneY})
	}

	slices.Reverse(result.Frames)
	result.H = y - gap + 1
	result.addRoutes(func(i int, s placedService, b box) arrow {
		to := b.midY() + 8*(1-2*i)
		return arrow{Path: detourAside(s.X, s.midY(), 3+12*i, b.X-6, to), X: b.X, Y: to}
	})
	result.addLinks(func(p, b box) arrow {
		return arrow{
			Path:  detourAside(p.right(), p.midY(), width-3, b.right()+8, b.midY()),
			X:     b.right(),
			Y:     b.midY(),
			Angle: 180,
		}
	})

	return result
}

// elbowDown returns an SVG path that leads down to the height mid, across, and further down.
func elbowDown(x1, y1, mid, x2, y2 int) string {
	bendX := max(-bend, min(bend, (x2-x1)/2))
	bendY := max(bendX, -bendX)

	return fmt.Sprintf("M%d %dV%dq0 %d %d %dH%dq%d 0 %d %dV%d",
		x1, y1, mid-bendY, bendY, bendX, bendY, x2-bendX, bendX, bendX, bendY, y2)
}

// detourDown returns an SVG path that leads down to the height low, across, and up again.
func detourDown(x1, y1, low, x2, y2 int) string {
	bendX := bend * cmp.Compare(x2, x1)

	return fmt.Sprintf("M%d %dV%dq0 %d %d %dH%dq%d 0 %d %dV%d",
		x1, y1, low-bend, bend, bendX, bend, x2-bendX, bendX, bendX, -bend, y2)
}

// detourAside returns an SVG path that leads sideways to a rail, along it, and back.
func detourAside(x1, y1, rail, x2, y2 int) string {
	out := bend * cmp.Compare(rail, x1)
	along := bend * cmp.Compare(y2, y1)

	return fmt.Sprintf("M%d %dH%dq%d 0 %d %dV%dq0 %d %d %dH%d",
		x1, y1, rail-out, out, out, along, y2-along, along, -out, along, x2)
}
