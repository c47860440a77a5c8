/** The text of the write journal. Each version of swarmd reads that of the others, and ignores fields that it lacks. */
import { parseTime, type Millis } from '../../lib/clock.js';
import { limits } from '../../lib/limits.js';
import type { WriteRecord } from '../../proto/types.js';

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

/** Validates each record, because managers reject a whole node description that contains an invalid one. */
export function parseJournal(text: string): JournalEntry[] {
  const { records } = JSON.parse(text) as { records: Partial<Record<keyof JournalEntry, unknown>>[] };
  return records.map((record) => ({
    service: parseText(record.service),
    former_name: parseText(record.former_name ?? ''),
    stack: parseText(record.stack),
    target: parseText(record.target),
    volume: parseText(record.volume),
    path: parseText(record.path),
    device: parseText(record.device ?? ''),
    data_folder: parseText(record.data_folder ?? ''),
    database: parseText(record.database ?? ''),
    is_project_folder: record.is_project_folder === true,
    start_epoch: parseEpoch(record.start_epoch ?? 0),
    change_epoch: parseEpoch(record.change_epoch ?? 0),
    ready_epoch: parseEpoch(record.ready_epoch ?? 0),
    epoch: parseEpoch(record.epoch),
    unverified_since: parseEpoch(record.unverified_since ?? 0),
    last_write: parseText(record.last_write, (value) => !Number.isNaN(parseTime(value))),
    in_use: record.in_use === true,
  }));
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
