package views

import (
	"strconv"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/engine"
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/sqltypes"
)

type backupSet = engine.BackupSetRow

const vendorID = 4608

func guidOrNull[T any](name string, f func(r *T) engine.GUID) col[T] {
	return optGUID(name, func(r *T) engine.Opt[engine.GUID] {
		return engine.Opt[engine.GUID]{V: f(r), OK: !f(r).IsZero()}
	})
}

func timeOrNull[T any](name string, f func(r *T) time.Time) col[T] {
	return optTime(name, func(r *T) engine.Opt[time.Time] { return engine.Opt[time.Time]{V: f(r), OK: !f(r).IsZero()} })
}

// seconds is a time of which a backup keeps the whole seconds only.
func seconds(name string, f func(r *backupSet) time.Time) col[backupSet] {
	return datetime(name, func(r *backupSet) time.Time { return f(r).Truncate(time.Second) })
}

func numeric[T any](name string, precision int, f func(r *T) int64) col[T] {
	t := sqltypes.TNumeric(precision, 0)

	return col[T]{
		name: name,
		typ:  t,
		null: true,
		get: func(r *T) value {
			v, _ := sqltypes.Cast(sqltypes.NewBigInt(f(r)), t, 0) // every int64 fits
			return v
		},
	}
}

func letter[T any](name string, f func(r *T) string) col[T] {
	t := sqltypes.Type{ID: sqltypes.Char, Len: 1}
	return col[T]{name: name, typ: t, null: true, get: func(r *T) value { return sqltypes.NewText(t, f(r)) }}
}

func build(r *backupSet) int {
	if parts := strings.Split(r.Version, "."); len(parts) > 2 {
		n, _ := strconv.Atoi(parts[2])
		return n
	}

	return 0
}

func flags(r *backupSet) (n int) {
	for i, on := range [...]bool{
		0:  r.HasBulkLogged,
		2:  r.IsReadOnly,
		3:  r.IsSingleUser,
		4:  r.HasChecksums,
		5:  r.IsDamaged,
		6:  r.BeginsLogChain,
		7:  r.HasIncompleteMetadata,
		8:  r.IsForceOffline,
		9:  true,
		10: r.IsCopyOnly,
	} {
		if on {
			n |= 1 << i
		}
	}

	return n
}

// setColumns are the columns of backupset, in the order of the documentation (FG2 17.5).
func setColumns() []col[backupSet] {
	type set = backupSet
	one := sqltypes.NewTinyInt(1)

	return []col[set]{
		integer("backup_set_id", func(r *set) int { return r.ID }),
		guid("backup_set_uuid", func(r *set) engine.GUID { return r.UUID }),
		integer("media_set_id", func(r *set) int { return r.MediaID }),
		fixed[set]("first_family_number", one), fixed[set]("first_media_number", sqltypes.NewSmallInt(1)),
		tiny("last_family_number", func(r *set) uint8 { return uint8(len(r.Devices)) }),
		fixed[set]("last_media_number", sqltypes.NewSmallInt(1)),
		fixed[set]("catalog_family_number", one), fixed[set]("catalog_media_number", sqltypes.NewSmallInt(1)),
		integer("position", func(r *set) int { return r.Position }),
		nullCol[set]("expiration_date", sqltypes.TDateTime),
		fixed[set]("software_vendor_id", sqltypes.NewInt(vendorID)),
		nv("name", 128, func(r *set) string { return r.Name }),
		nv("description", 255, func(r *set) string { return r.Description }),
		nv("user_name", 128, func(r *set) string { return r.UserName }),
		tiny("software_major_version", func(r *set) uint8 { return uint8(r.Major) }),
		fixed[set]("software_minor_version", sqltypes.NewTinyInt(0)),
		small("software_build_version", build),
		small("time_zone", func(r *set) int { return r.Offset / (15 * 60) }),
		fixed[set]("mtf_minor_version", sqltypes.NewTinyInt(0)),
		lsn("first_lsn", func(r *set) engine.LSN { return r.FirstLSN }),
		lsn("last_lsn", func(r *set) engine.LSN { return r.LastLSN }),
		lsn("checkpoint_lsn", func(r *set) engine.LSN { return r.CheckpointLSN }),
		numeric("database_backup_lsn", 25, func(r *set) int64 { return int64(r.DatabaseBackupLSN) }),
		seconds("database_creation_date", func(r *set) time.Time { return r.Created }),
		seconds("backup_start_date", func(r *set) time.Time { return r.Start }),
		seconds("backup_finish_date", func(r *set) time.Time { return r.Finish }),
		letter("type", func(r *set) string { return r.Type }),
		fixed[set]("sort_order", sqltypes.NewSmallInt(52)), fixed[set]("code_page", sqltypes.NewSmallInt(0)),
		tiny("compatibility_level", func(r *set) uint8 { return uint8(r.Compatibility) }),
		integer("database_version", func(r *set) int { return engine.DatabaseVersion(r.Major) }),
		numeric("backup_size", 20, func(r *set) int64 { return r.Bytes }),
		nv("database_name", 128, func(r *set) string { return r.Database }),
		nv("server_name", 128, func(r *set) string { return r.ServerName }),
		nv("machine_name", 128, func(r *set) string { return r.MachineName }),
		integer("flags", flags),
		fixed[set]("unicode_locale", sqltypes.NewInt(1033)),
		fixed[set]("unicode_compare_style", sqltypes.NewInt(196609)),
		nv("collation_name", 128, func(r *set) string { return r.Collation }),
		fixed[set]("is_password_protected", sqltypes.NewBit(false)),
		nv("recovery_model", 60, func(r *set) string { return r.RecoveryModel }),
		bit("has_bulk_logged_data", func(r *set) bool { return r.HasBulkLogged }),
		fixed[set]("is_snapshot", sqltypes.NewBit(false)),
		bit("is_readonly", func(r *set) bool { return r.IsReadOnly }),
		bit("is_single_user", func(r *set) bool { return r.IsSingleUser }),
		bit("has_backup_checksums", func(r *set) bool { return r.HasChecksums }),
		bit("is_damaged", func(r *set) bool { return r.IsDamaged }),
		bit("begins_log_chain", func(r *set) bool { return r.BeginsLogChain }),
		bit("has_incomplete_metadata", func(r *set) bool { return r.HasIncompleteMetadata }),
		bit("is_force_offline", func(r *set) bool { return r.IsForceOffline }),
		bit("is_copy_only", func(r *set) bool { return r.IsCopyOnly }),
		guid("first_recovery_fork_guid", func(r *set) engine.GUID { return r.FirstForkGUID }),
		guid("last_recovery_fork_guid", func(r *set) engine.GUID { return r.LastForkGUID }),
		lsn("fork_point_lsn", func(r *set) engine.LSN { return r.ForkPointLSN }),
		guid("database_guid", func(r *set) engine.GUID { return r.DatabaseGUID }),
		guid("family_guid", func(r *set) engine.GUID { return r.FamilyGUID }),
		lsn("differential_base_lsn", func(r *set) engine.LSN { return r.BaseLSN }),
		guidOrNull("differential_base_guid", func(r *set) engine.GUID { return r.BaseGUID }),
		numeric("compressed_backup_size", 20, func(r *set) int64 { return r.CompressedBytes }),
		nv("key_algorithm", 32, func(r *set) string { return r.KeyAlgorithm }),
		bin("encryptor_thumbprint", 20, func(r *set) []byte { return r.Encryptor }),
		optNV("encryptor_type", 32, func(r *set) engine.Opt[string] {
			return engine.Opt[string]{V: "CERTIFICATE", OK: r.Encryptor != nil}
		}),
		timeOrNull("last_valid_restore_time", func(r *set) time.Time { return r.LastValidTime }).from(16),
		nv("compression_algorithm", 32, func(r *set) string { return r.Compression }).from(16),
	}
}

func backupSets(rd *Reader, _ engine.DatabaseID) (named []backupSet, _ error) {
	sets := rd.In.History().Backups
	if rd.SetName == "" {
		return sets, nil
	}

	for i := range sets {
		if strings.EqualFold(strings.TrimRight(sets[i].Name, " "), strings.TrimRight(rd.SetName, " ")) {
			named = append(named, sets[i])
		}
	}

	return named, nil
}

// family is a row of backupmediafamily.
type family struct {
	set    *backupSet
	number int
}

func families(rd *Reader, _ engine.DatabaseID) ([]family, error) {
	var l []family

	sets := rd.In.History().Backups
	seen := map[int]bool{}
	for i := range sets {
		for n := 0; n < len(sets[i].Devices) && !seen[sets[i].MediaID]; n++ {
			l = append(l, family{set: &sets[i], number: n + 1})
		}

		seen[sets[i].MediaID] = true
	}

	return l, nil
}

func familyID(media engine.GUID, number int) engine.GUID {
	media[0] ^= byte(number)
	return media
}

// backupViews are the tables of msdb that hold the history of backups and restores.
func backupViews() []viewMaker {
	type restore = engine.RestoreRow
	inMSDB := func(m viewMaker) viewMaker {
		return func(major int) *View {
			v := m(major)
			v.home = engine.MSDBID

			return v
		}
	}

	return []viewMaker{
		inMSDB(view("dbo", "backupset", backupSets, setColumns()...)),
		inMSDB(suspectPages()),
		inMSDB(view("dbo", "backupmediafamily", families,
			integer("media_set_id", func(r *family) int { return r.set.MediaID }),
			tiny("family_sequence_number", func(r *family) uint8 { return uint8(r.number) }),
			guid("media_family_id", func(r *family) engine.GUID { return familyID(r.set.MediaGUID, r.number) }),
			fixed[family]("media_count", sqltypes.NewInt(1)),
			nullCol[family]("logical_device_name", sqltypes.TNVarChar(128)),
			nv("physical_device_name", 260, func(r *family) string { return r.set.Devices[r.number-1] }),
			tiny("device_type", func(r *family) uint8 { return uint8(r.set.DeviceType) }),
			fixed[family]("physical_block_size", sqltypes.NewInt(4096)),
			fixed[family]("mirror", sqltypes.NewTinyInt(0)),
		)),
		inMSDB(view("dbo", "restorehistory", func(rd *Reader, _ engine.DatabaseID) ([]restore, error) {
			return rd.In.History().Restores, nil
		},
			integer("restore_history_id", func(r *restore) int { return r.ID }),
			datetime("restore_date", func(r *restore) time.Time { return r.Date }),
			nv("destination_database_name", 128, func(r *restore) string { return r.Database }),
			nv("user_name", 128, func(r *restore) string { return r.User }),
			integer("backup_set_id", func(r *restore) int { return r.BackupSet }),
			letter("restore_type", func(r *restore) string { return r.Type }),
			bit("replace", func(r *restore) bool { return r.Replace }),
			bit("recovery", func(r *restore) bool { return r.Recovery }),
			fixed[restore]("restart", sqltypes.NewBit(false)),
			timeOrNull("stop_at", func(r *restore) time.Time { return r.StopAt }),
			fixed[restore]("device_count", sqltypes.NewTinyInt(1)),
			nullCol[restore]("stop_at_mark_name", sqltypes.TNVarChar(128)),
			nullCol[restore]("stop_before", sqltypes.TBit),
		)),
	}
}
