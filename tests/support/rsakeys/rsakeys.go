// Package rsakeys makes RSA keys for tests that need hundreds of them.
//
// Nearly all the time of making a key goes into the search for its two primes, and n primes give n(n-1)/2 keys. So
// these keys have their full size and all differ, but they share primes, and protect nothing.
package rsakeys

import (
	"crypto/rand"
	"crypto/rsa"
	"math/big"
	"sync"
)

// primePairs goes through all pairs of the primes for one size of key: (1, 0), (2, 0), (2, 1), (3, 0) and so on.
type primePairs struct {
	primes       []*big.Int
	larger, less int
}

var (
	mu     sync.Mutex
	bySize = map[int]*primePairs{}
)

// New gives a key that this process has not had before. It can stand in for [rsa.GenerateKey].
func New(bits int) (*rsa.PrivateKey, error) {
	for {
		p, q, err := nextPrimePair(bits)
		if err != nil {
			return nil, err
		}

		const exponent = 65537
		one := big.NewInt(1)
		order := new(big.Int).Mul(new(big.Int).Sub(p, one), new(big.Int).Sub(q, one))

		key := &rsa.PrivateKey{
			PublicKey: rsa.PublicKey{N: new(big.Int).Mul(p, q), E: exponent},
			D:         new(big.Int).ModInverse(big.NewInt(exponent), order),
			Primes:    []*big.Int{p, q},
		}
		if key.N.BitLen() == bits {
			key.Precompute()
			return key, key.Validate()
		}
	}
}

func nextPrimePair(bits int) (p, q *big.Int, err error) {
	mu.Lock()
	defer mu.Unlock()

	s := bySize[bits]
	if s == nil {
		s = &primePairs{larger: 1}
		bySize[bits] = s
	}

	if s.larger >= len(s.primes) {
		key, err := rsa.GenerateKey(rand.Reader, bits)
		if err != nil {
			return nil, nil, err
		}

		s.primes = append(s.primes, key.Primes...)
	}

	p = s.primes[s.larger]
	q = s.primes[s.less]
	if s.less++; s.less == s.larger {
		s.larger = s.larger + 1
		s.less = 0
	}

	return p, q, nil
}
