// Package messages has no code. Its folders hold the texts that all three programs show to users: the commands that
// they suggest (advice), and the explanation of each problem (reasons).
//
// They import no other part of the product.
package messages
