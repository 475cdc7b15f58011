package tds

import (
	"encoding/binary"
	"fmt"

	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/sqltypes"
)

// TDS data type tokens (FG 10.5).
const (
	wireNull           = 0x1F
	wireInt1           = 0x30
	wireBit            = 0x32
	wireInt2           = 0x34
	wireInt4           = 0x38
	wireDateTime4      = 0x3A
	wireFloat4         = 0x3B
	wireMoney          = 0x3C
	wireDateTime       = 0x3D
	wireFloat8         = 0x3E
	wireMoney4         = 0x7A
	wireInt8           = 0x7F
	wireGUID           = 0x24
	wireIntN           = 0x26
	wireDate           = 0x28
	wireTime           = 0x29
	wireDateTime2      = 0x2A
	wireDateTimeOffset = 0x2B
	wireBitN           = 0x68
	wireDecimalN       = 0x6A
	wireNumericN       = 0x6C
	wireFloatN         = 0x6D
	wireMoneyN         = 0x6E
	wireDateTimeN      = 0x6F
	wireBigVarBinary   = 0xA5
	wireBigVarChar     = 0xA7
	wireBigBinary      = 0xAD
	wireBigChar        = 0xAF
	wireNVarChar       = 0xE7
	wireNChar          = 0xEF
	wireXML            = 0xF1
	wireText           = 0x23
	wireImage          = 0x22
	wireNText          = 0x63
	wireVariant        = 0x62
	wireTableValued    = 0xF3
)

const (
	plpMax        = 0xFFFF             // the length that announces a (max) type
	plpNull       = 0xFFFFFFFFFFFFFFFF // total length of a NULL
	plpUnknown    = 0xFFFFFFFFFFFFFFFE // total length not given
	varNull       = 0xFFFF             // length of a NULL of a short type
	maxVarBytes   = 8000
	variantMaxLen = 8009
)

// collation is SQL_Latin1_General_CP1_CI_AS: LCID 0x0409, ignore case, kana and width,
// sort order 52.
var collation = [5]byte{0x09, 0x04, 0xD0, 0x00, 0x34}

// decimalSize is the value length of decimal(p): a sign byte and the magnitude.
func decimalSize(prec uint8) int {
	switch {
	case prec <= 9:
		return 5
	case prec <= 19:
		return 9
	case prec <= 28:
		return 13
	default:
		return 17
	}
}

// timeSize is the length of time(s).
func timeSize(scale uint8) int {
	switch {
	case scale <= 2:
		return 3
	case scale <= 4:
		return 4
	default:
		return 5
	}
}

// appendTypeInfo writes the TYPE_INFO of a column or return value.
func appendTypeInfo(b []byte, t sqltypes.Type) []byte {
	switch t.ID {
	case sqltypes.Bit:
		return append(b, wireBitN, 1)
	case sqltypes.TinyInt:
		return append(b, wireIntN, 1)
	case sqltypes.SmallInt:
		return append(b, wireIntN, 2)
	case sqltypes.BigInt:
		return append(b, wireIntN, 8)
	case sqltypes.Decimal:
		return append(b, wireDecimalN, byte(decimalSize(t.Prec)), t.Prec, t.Scale)
	case sqltypes.Numeric:
		return append(b, wireNumericN, byte(decimalSize(t.Prec)), t.Prec, t.Scale)
	case sqltypes.Real:
		return append(b, wireFloatN, 4)
	case sqltypes.Float:
		return append(b, wireFloatN, 8)
	case sqltypes.Char, sqltypes.VarChar:
		token := byte(wireBigVarChar)
		if t.ID == sqltypes.Char {
			token = wireBigChar
		}

		return append(appendSizedType(b, token, t.Len, 1), collation[:]...)
	case sqltypes.NChar, sqltypes.NVarChar, sqltypes.SysName:
		token := byte(wireNVarChar)
		if t.ID == sqltypes.NChar {
			token = wireNChar
		}

		return append(appendSizedType(b, token, t.Len, 2), collation[:]...)
	case sqltypes.XML:
		return append(b, wireXML, 0)
	case sqltypes.Binary:
		return appendSizedType(b, wireBigBinary, t.Len, 1)
	case sqltypes.VarBinary:
		return appendSizedType(b, wireBigVarBinary, t.Len, 1)
	case sqltypes.UniqueIdentifier:
		return append(b, wireGUID, 16)
	case sqltypes.Date:
		return append(b, wireDate)
	case sqltypes.Time:
		return append(b, wireTime, t.Scale)
	case sqltypes.SmallDateTime:
		return append(b, wireDateTimeN, 4)
	case sqltypes.DateTime:
		return append(b, wireDateTimeN, 8)
	case sqltypes.DateTime2:
		return append(b, wireDateTime2, t.Scale)
	case sqltypes.DateTimeOffset:
		return append(b, wireDateTimeOffset, t.Scale)
	case sqltypes.SQLVariant:
		return binary.LittleEndian.AppendUint32(append(b, wireVariant), variantMaxLen)
	default: // int, and an untyped NULL, which is an int to clients
		return append(b, wireIntN, 4)
	}
}

// appendSizedType writes the token and the length of a character or binary type; unit is
// the bytes of one character.
func appendSizedType(b []byte, token byte, length int32, unit int) []byte {
	size := plpMax
	if length != sqltypes.Max {
		size = min(max(int(length), 1)*unit, maxVarBytes)
	}

	return binary.LittleEndian.AppendUint16(append(b, token), uint16(size))
}

// isPLP reports whether values of t are sent in chunks, which TDS calls partially length-prefixed (PLP).
func isPLP(t sqltypes.Type) bool {
	switch t.ID {
	case sqltypes.XML:
		return true
	case sqltypes.VarChar, sqltypes.NVarChar, sqltypes.VarBinary:
		return t.Len == sqltypes.Max
	default:
		return false
	}
}

// wireType is a TYPE_INFO as a client sends it with a parameter.
type wireType struct {
	token byte
	size  int // announced maximum in bytes; plpMax for chunked values
	prec  byte
	scale byte
}

// readTypeInfo reads a parameter's TYPE_INFO.
func readTypeInfo(r *reader) wireType {
	w := wireType{token: r.readUint8()}
	switch w.token {
	case wireNull,
		wireInt1,
		wireBit,
		wireInt2,
		wireInt4,
		wireInt8,
		wireDateTime4,
		wireFloat4,
		wireMoney,
		wireDateTime,
		wireFloat8,
		wireMoney4:
		w.size = fixedSize(w.token)
	case wireGUID, wireIntN, wireBitN, wireFloatN, wireMoneyN, wireDateTimeN:
		w.size = int(r.readUint8())
	case wireDate:
		w.size = 3
	case wireTime, wireDateTime2, wireDateTimeOffset:
		w.scale = r.readUint8()
		if w.scale > 7 {
			r.recordError("parameter type 0x%02x has scale %d", w.token, w.scale)
		}
	case wireDecimalN, wireNumericN:
		w.size = int(r.readUint8())

		w.prec = r.readUint8()
		w.scale = r.readUint8()
		if w.prec < 1 || w.prec > 38 || w.scale > w.prec {
			r.recordError("parameter is decimal(%d,%d)", w.prec, w.scale)
		}
	case wireBigVarBinary, wireBigBinary:
		w.size = int(r.readUint16())
	case wireBigVarChar, wireBigChar, wireNVarChar, wireNChar:
		w.size = int(r.readUint16())
		r.readBytes(len(collation))
	case wireXML:
		w.size = plpMax

		if r.readUint8() != 0 { // schema present: database, owner, collection
			r.readBVarChar()
			r.readBVarChar()
			r.readUSVarChar()
		}
	case wireText, wireNText:
		w.size = int(r.readUint32())
		r.readBytes(len(collation))
	case wireImage:
		w.size = int(r.readUint32())
	case wireVariant:
		w.size = int(r.readUint32())
	default:
		r.recordError("parameter type 0x%02x is not supported", w.token)
	}

	return w
}

func fixedSize(token byte) int {
	switch token {
	case wireInt1, wireBit:
		return 1
	case wireInt2:
		return 2
	case wireInt4, wireDateTime4, wireFloat4, wireMoney4:
		return 4
	case wireInt8, wireMoney, wireDateTime, wireFloat8:
		return 8
	default:
		return 0
	}
}

// sqlType is the SQL type that the wire type declares.
func (w wireType) sqlType() sqltypes.Type {
	sized := func(id sqltypes.ID, unit int) sqltypes.Type {
		if w.size == plpMax {
			return sqltypes.Type{ID: id, Len: sqltypes.Max}
		}

		return sqltypes.Type{ID: id, Len: int32(max(w.size/unit, 1))}
	}
	switch w.token {
	case wireInt1:
		return sqltypes.TTinyInt
	case wireInt2:
		return sqltypes.TSmallInt
	case wireInt8:
		return sqltypes.TBigInt
	case wireIntN:
		switch w.size {
		case 1:
			return sqltypes.TTinyInt
		case 2:
			return sqltypes.TSmallInt
		case 8:
			return sqltypes.TBigInt
		}

		return sqltypes.TInt
	case wireBit, wireBitN:
		return sqltypes.TBit
	case wireFloat4, wireFloat8, wireFloatN:
		return sqltypes.TFloat
	case wireMoney, wireMoney4, wireMoneyN:
		return sqltypes.TNumeric(19, 4)
	case wireDateTime4, wireDateTime, wireDateTimeN:
		if w.size == 4 {
			return sqltypes.TSmallDateTime
		}

		return sqltypes.TDateTime
	case wireDate:
		return sqltypes.TDate
	case wireTime:
		return sqltypes.Type{ID: sqltypes.Time, Scale: w.scale}
	case wireDateTime2:
		return sqltypes.Type{ID: sqltypes.DateTime2, Scale: w.scale}
	case wireDateTimeOffset:
		return sqltypes.Type{ID: sqltypes.DateTimeOffset, Scale: w.scale}
	case wireGUID:
		return sqltypes.TGUID
	case wireDecimalN:
		return sqltypes.Type{ID: sqltypes.Decimal, Prec: w.prec, Scale: w.scale}
	case wireNumericN:
		return sqltypes.Type{ID: sqltypes.Numeric, Prec: w.prec, Scale: w.scale}
	case wireBigVarBinary:
		return sized(sqltypes.VarBinary, 1)
	case wireBigBinary:
		return sized(sqltypes.Binary, 1)
	case wireBigVarChar:
		return sized(sqltypes.VarChar, 1)
	case wireBigChar:
		return sized(sqltypes.Char, 1)
	case wireNVarChar:
		return sized(sqltypes.NVarChar, 2)
	case wireNChar:
		return sized(sqltypes.NChar, 2)
	case wireXML:
		return sqltypes.TXML
	case wireText:
		return sqltypes.TVarCharMax
	case wireNText:
		return sqltypes.TNVarCharMax
	case wireImage:
		return sqltypes.TVarBinaryMax
	case wireVariant:
		return sqltypes.TVariant
	default:
		return sqltypes.TInt
	}
}

// String names the type for an error message.
func (w wireType) String() string { return fmt.Sprintf("%s (0x%02x)", w.sqlType(), w.token) }
