package transfer

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"math"
	"os"

	"filippo.io/age"
)

// Seal implements [Mover]. The result is a file and no stream into the store, because age encrypts differently each
// time, and an upload that is resumed or repeated must send the same bytes.
func (Direct) Seal(ctx context.Context, file, sealedFile, recipient string) (Content, error) {
	publicKey, err := age.ParseX25519Recipient(recipient)
	if err != nil {
		return Content{}, errors.New("the backup policy has no valid public recovery key")
	}

	var plain Content

	err = convertFile(file, sealedFile, func(to io.Writer, from io.Reader) error {
		encrypter, err := age.Encrypt(to, publicKey)
		if err != nil {
			return err
		}

		if plain, err = copyAndHash(ctx, encrypter, from); err != nil {
			return err
		}

		return encrypter.Close()
	})

	return plain, err
}

// Unseal is the reverse of [Direct.Seal]. The file appears only when it is complete and is what want describes.
func Unseal(ctx context.Context, sealedFile, file string, want Content, keys ...age.Identity) error {
	return convertFile(sealedFile, file, func(to io.Writer, from io.Reader) error {
		decrypter, err := age.Decrypt(from, keys...)
		if err != nil {
			return fmt.Errorf("decrypt with the recovery key: %w", err)
		}

		got, err := copyAndHash(ctx, to, decrypter)
		if err == nil && got != want {
			return errors.New("the decrypted file is not the one that its manifest describes")
		}

		return err
	})
}

// convertFile writes one file from another, and keeps both out of the page cache. The new file gets its name only when
// it is complete.
func convertFile(fromPath, toPath string, convert func(io.Writer, io.Reader) error) error {
	from, err := os.Open(fromPath)
	if err != nil {
		return err
	}

	defer func() { _ = from.Close() }()

	to, err := os.OpenFile(toPath+PartialSuffix, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return err
	}

	writer := &spoolWriter{file: to, sum: sha256.New(), maxBytes: math.MaxInt64}
	err = convert(writer, from)
	dropCache(from, writer.written)

	if err = errors.Join(err, writer.syncAndDropCache(), to.Close()); err != nil {
		_ = os.Remove(to.Name()) // If this fails, the next attempt replaces the file.
		return err
	}

	return os.Rename(to.Name(), toPath)
}

// copyAndHash copies until the input or the context ends, and describes what it has copied.
func copyAndHash(ctx context.Context, to io.Writer, from io.Reader) (Content, error) {
	const pieceBytes = 1 << 20

	sum := sha256.New()
	var size int64

	for ctx.Err() == nil {
		copied, err := io.CopyN(io.MultiWriter(to, sum), from, pieceBytes)
		size += copied

		if errors.Is(err, io.EOF) {
			return Content{Bytes: size, SHA256: hex.EncodeToString(sum.Sum(nil))}, nil
		} else if err != nil {
			return Content{}, err
		}
	}

	return Content{}, ctx.Err()
}
