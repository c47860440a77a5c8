/** What the product's SQL does to a simulated primary. Roles, passwords and pg_hba.conf are not simulated. */
import * as archive from '../../../manager/data/backups/postgres/statements.js';
import * as standby from '../../../manager/data/standby/postgres/statements.js';
import { RECEIVER_ROLE } from '../../../model/volume/methods/postgres.js';
import { STANDBY_ROLE } from '../../../model/volume/standby.js';
import type { DataFolder } from './files.js';
import { dataOf, getDataMount, getDataPath, type Primary } from './programs.js';
import { SLOT_SEGMENTS_MAX, slotOf, type Servers } from './servers.js';
import { templateOf } from './template.js';
import {
  fingerprintOf,
  hasFingerprint,
  parseSegment,
  positionText,
  SEGMENT_BYTES,
  segmentName,
  segmentOf,
} from './wal.js';

export const PORT = 5432;

const REPLICATION = { password: 'sample', logBytes: 0 };
const SAMPLES = {
  id: 'sampleid',
  clone: 'sampleclone',
  token: 'sampletoken',
  verifier: archive.computeScramVerifier(REPLICATION.password),
  segment: 'samplesegment',
  end: '7654321',
  digest: 'sampledigest',
  high: 'ABCDEF01',
  low: String(0x12345678),
};
const KEEP_FROM = `00000001${SAMPLES.high}12345678`;
const FINGERPRINT = { ...SAMPLES, end: Number(SAMPLES.end) };

type Arguments = Partial<typeof SAMPLES>;
/** Returns what psql prints. */
type Effect = (servers: Servers, primary: Primary, args: Arguments) => string | void;

const settingOf = ({ clone = '', token = '' }: Arguments): string => `"${clone}", ${STANDBY_ROLE}_${token}`;
const slotsWithout = ({ slots }: DataFolder, prefix: string): DataFolder['slots'] =>
  Object.fromEntries(Object.entries(slots).filter(([name]) => !name.startsWith(prefix)));

const dropSlots =
  (prefix: string): Effect =>
  (servers, primary) =>
    servers.change(primary, { slots: slotsWithout(dataOf(primary), prefix) });

const admitStandby: Effect = (servers, primary, { id = '' }) => {
  const data = dataOf(primary);
  const active = servers.running('standby').filter(({ session }) => session?.primary === primary);
  const kept = [id, ...active.map((each) => each.id)]
    .map(slotOf)
    .map((slot) => [slot, data.slots[slot] ?? segmentOf(data.head.end)] as const);
  servers.change(primary, { slots: { ...slotsWithout(data, STANDBY_ROLE), ...Object.fromEntries(kept) } });
};

const examineStandby: Effect = (servers, primary, { id = '', ...known }) => {
  const { setting, system, timeline, head, slots, oldest } = dataOf(primary);
  const session = servers.sessionsOf(primary, 'standby').find(({ name }) => name.startsWith(`${id}_`));
  const found: standby.RawPrimaryExamination = {
    setting,
    weak_mode: '',
    folder: getDataPath(primary.container),
    mount: getDataMount(primary.container).target,
    port: PORT,
    position: positionText(head.end),
    is_slot_lost: (slots[slotOf(id)] ?? oldest) < oldest,
    clone: session?.name ?? null,
    flushed: session ? positionText(session.flushed) : null,
    system,
    ...fingerprintOf(head, timeline),
    matches: matches(dataOf(primary), known),
    is_ahead: (session?.flushed ?? 0) > head.end,
    data_bytes: session || setting !== '' ? 0 : head.end,
    logical_slots: [],
  };
  return JSON.stringify(standby.EXAMINED_FIELDS.map((field) => found[field]));
};

const requireStandby: Effect = (servers, primary, rule) => {
  if (!['', settingOf(rule)].includes(dataOf(primary).setting)) return '';
  servers.change(primary, { setting: settingOf(rule) });
  servers.checkpoint(primary);
  return positionText(dataOf(primary).head.end);
};

const releaseStandby: Effect = (servers, primary, rule) => {
  if (dataOf(primary).setting === settingOf(rule)) servers.change(primary, { setting: '' });
};

const prepareArchive: Effect = (servers, primary, { high = '0', low = '0' }) => {
  const { slots, oldest, head } = dataOf(primary);
  const [present = -1, last] = [slots[RECEIVER_ROLE], segmentOf(head.end)];
  const wanted = (parseInt(high, 16) * 2 ** 32) / SEGMENT_BYTES + Number(low);
  const next = present < oldest ? last : Math.max(present, Math.min(wanted, last));
  servers.change(primary, { slots: { ...slots, [RECEIVER_ROLE]: next } });
};

/** Null: pg_wal has no such file. */
function matches({ head, timeline, oldest }: DataFolder, { segment, end, digest = '' }: Arguments): boolean | null {
  if (segment === undefined) return true;
  const file = parseSegment(segment);
  if (file.timeline !== timeline || file.segment < oldest || file.segment > segmentOf(head.end)) return null;
  return hasFingerprint(head, { segment, end: Number(end), digest });
}

const examineArchive: Effect = (servers, primary, args) => {
  const data = dataOf(primary);
  const { system, head, timeline, oldest } = data;
  const session = servers.sessionsOf(primary, 'receiver').find(({ name }) => name === args.id);
  return JSON.stringify({
    version: 17,
    system,
    folder: getDataPath(primary.container),
    port: PORT,
    position: positionText(head.end),
    ...fingerprintOf(head, timeline),
    matches: matches(data, args),
    oldest: segmentName(timeline, oldest).slice(8),
    current: session ? session.flushed >= head.end : null,
    limit_mb: (SLOT_SEGMENTS_MAX * SEGMENT_BYTES) / 2 ** 20,
    segment_bytes: SEGMENT_BYTES,
  } satisfies archive.ArchiveExamination);
};

const EFFECTS: [sample: string, effect: Effect][] = [
  [standby.READ_COMMIT_MODE + standby.buildExaminationSql(SAMPLES.id, undefined), examineStandby],
  [standby.READ_COMMIT_MODE + standby.buildExaminationSql(SAMPLES.id, FINGERPRINT), examineStandby],
  [standby.buildAdmissionSql(SAMPLES.id, REPLICATION.password), admitStandby],
  [standby.buildRequireSql(SAMPLES), requireStandby],
  [standby.buildReleaseSql(SAMPLES), releaseStandby],
  [standby.REMOVAL_SQL, dropSlots(STANDBY_ROLE)],
  [archive.buildPreparationSql({ ...REPLICATION, keepFrom: '' }), prepareArchive],
  [archive.buildPreparationSql({ ...REPLICATION, keepFrom: KEEP_FROM }), prepareArchive],
  [archive.buildExaminationSql(SAMPLES.id, undefined), examineArchive],
  [archive.buildExaminationSql(SAMPLES.id, FINGERPRINT), examineArchive],
  [archive.REMOVAL_SQL, dropSlots(RECEIVER_ROLE)],
];
const TEMPLATES = EFFECTS.map(([sample, effect]) => ({ template: templateOf(sample, SAMPLES), effect }));

/** Returns the output. Throws for statements that the model does not know. */
export function psql(servers: Servers, primary: Primary, input: string): string {
  if (input === '') return '';
  for (const { template, effect } of TEMPLATES) {
    const match = template.exec(input);
    if (!match) continue;
    return (effect(servers, primary, match.groups ?? {}) ?? '') + psql(servers, primary, input.slice(match[0].length));
  }
  throw new Error(`the model of PostgreSQL does not know these statements: ${input}`);
}
