/** The text of the write journal. Each version of swarmd reads that of the others, and ignores fields that it lacks. */
import { parseTime, type Millis } from '../../lib/clock.js';
import { getErrorMessage } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import type { WriteRecord } from '../../proto/types.js';
import { migrateJournalRecord } from '../migrations/files.js';

/** A write record, with what only its node needs. */
export interface JournalEntry extends WriteRecord {
  /** The epoch of the last task that became ready. */
  ready_epoch: number;
  /** Files may have changed since this time without the record saying so. 0: the record is up to date. */
  unverified_since: Millis;
}

export const toWriteRecord = ({
  ready_epoch: _ready,
  unverified_since: _since,
  ...record
}: JournalEntry): WriteRecord => record;

export const formatJournal = (records: readonly JournalEntry[]): string =>
  `${JSON.stringify({ version: 1, records })}\n`;

export interface ParsedJournal {
  entries: JournalEntry[];
  /** Why some of the text could not be read. Undefined if all could. */
  damage: string | undefined;
}

/** A record has no nested object, so its braces find it also in a text that is not JSON as a whole. */
const RECORD = /\{"service":(?:[^{}"]|"(?:[^"\\]|\\.)*")*\}/g;

/** Returns all records that are intact. */
export function parseJournal(text: string): ParsedJournal {
  let damage: string | undefined;
  const attempt = <Result>(parse: () => Result[], fallback: () => Result[] = () => []): Result[] => {
    try {
      return parse();
    } catch (error) {
      damage ??= getErrorMessage(error);
      return fallback();
    }
  };
  const records = attempt(
    () => [...(JSON.parse(text) as { records: StoredRecord[] }).records],
    () => [...text.matchAll(RECORD)].flatMap(([record]) => attempt(() => [JSON.parse(record) as StoredRecord])),
  );
  const entries = records.flatMap((record) => attempt(() => [parseRecord(migrateJournalRecord(record))]));
  return { entries, damage };
}

type StoredRecord = Partial<Record<keyof JournalEntry, unknown>>;

/** Validates the record, because managers reject a whole node description that contains an invalid one. */
function parseRecord(record: StoredRecord): JournalEntry {
  return {
    service: parseText(record.service),
    former_name: parseText(record.former_name),
    stack: parseText(record.stack),
    target: parseText(record.target),
    volume: parseText(record.volume),
    path: parseText(record.path),
    device: parseText(record.device),
    data_folder: parseText(record.data_folder),
    database: parseText(record.database),
    ...(record.has_database_file === true && { has_database_file: true }),
    is_project_folder: record.is_project_folder === true,
    start_epoch: parseEpoch(record.start_epoch),
    change_epoch: parseEpoch(record.change_epoch),
    ready_epoch: parseEpoch(record.ready_epoch),
    epoch: parseEpoch(record.epoch),
    unverified_since: parseEpoch(record.unverified_since),
    last_write: parseText(record.last_write, (value) => !Number.isNaN(parseTime(value))),
    in_use: record.in_use === true,
  };
}

function parseText(value: unknown, isValid: (text: string) => boolean = () => true): string {
  if (typeof value === 'string' && isValid(value)) return value;
  throw new Error('a record is damaged');
}

function parseEpoch(value: unknown): number {
  if (typeof value === 'number' && Number.isInteger(value) && value >= 0 && value <= limits.data_epoch_max)
    return value;
  throw new Error('a record is damaged');
}
