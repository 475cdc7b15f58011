package parse

import (
	"container/list"
	"sync"

	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/tsql/errs"
)

// Cache keeps parsed batches by text, least recently used first out.
type Cache struct {
	mu    sync.Mutex
	limit int
	byKey map[string]*list.Element
	order *list.List
}

type cachedBatch struct {
	text string
	b    *Batch
}

// maxCachedText keeps very long texts (bulk inserts) out of the cache.
const maxCachedText = 64 << 10

// NewCache makes a cache of at most limit batches.
func NewCache(limit int) *Cache {
	return &Cache{limit: limit, byKey: map[string]*list.Element{}, order: list.New()}
}

// Parse gives the parsed form of text; syntax errors are cached too.
func (c *Cache) Parse(text string) (*Batch, *errs.Error) {
	c.mu.Lock()
	if e, ok := c.byKey[text]; ok {
		c.order.MoveToFront(e)
		b := e.Value.(*cachedBatch).b
		c.mu.Unlock()

		return b, b.Err
	}

	c.mu.Unlock()

	b, err := parseBatch(text)
	if b == nil {
		b = &Batch{Err: err}
	}

	if len(text) > maxCachedText {
		return b, err
	}

	c.mu.Lock()
	defer c.mu.Unlock()

	if e, ok := c.byKey[text]; ok {
		b = e.Value.(*cachedBatch).b
		return b, b.Err
	}

	c.byKey[text] = c.order.PushFront(&cachedBatch{text: text, b: b})
	if c.order.Len() > c.limit {
		old := c.order.Back()
		c.order.Remove(old)
		delete(c.byKey, old.Value.(*cachedBatch).text)
	}

	return b, err
}
