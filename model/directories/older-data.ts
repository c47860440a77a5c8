/** Finds the mounts that would give a service older data than it last wrote, and says how certain that is. */
import type { Service, WriteRecord } from '../../proto/types.js';
import { isWithin } from '../host-paths/binds.js';
import { cleanPath } from '../host-paths/entries.js';
import type { MountingTask } from '../volume/names.js';
import { arePathsNested, isHostFolder } from './directory.js';
import { namesRecord, type GivenUpDirectory } from './given-up.js';
import { runsOnlyTools } from './servers.js';
import { holdsData } from './state.js';
import {
  compareByTime,
  containsLocation,
  findLatestWrite,
  getChangeEpoch,
  getStartEpoch,
  isSameLocation,
  isWritten,
  listTrackedMounts,
  type DataLocation,
  type TrackedMount,
} from './write-records.js';

export interface NodeWriteRecord extends WriteRecord {
  /** The name of the node that keeps the record. */
  node: string;
  /** Unset for a node's own records. */
  nodeId?: string;
  /** The directory contains nothing that its service needs. */
  isExpendable?: boolean;
  /** It is a folder of a host that the service's constraints exclude. */
  isOutOfReach?: boolean;
  /** It is of another service, which only resembles this one. */
  isGuessed?: boolean;
  /** A task is starting on the directory, so it may be written before the node says so. */
  isStarting?: boolean;
}

/**
 * What is known about the directory that a service would leave, the weakest first:
 * - `unwritten`: no file has changed there since the service left the directory to which it would return.
 * - `guessed`: a task is just starting there, or only another service's records connect the two directories.
 * - `changed`: files have changed, but no task there has become ready.
 * - `served`: files have changed, and a task there was ready.
 */
const EVIDENCE = ['unwritten', 'guessed', 'changed', 'served'] as const;
export type WriteEvidence = (typeof EVIDENCE)[number];

/** The weakest evidence that stops each actor. A release that has never become ready must still roll back. */
const EVIDENCE_NEEDED = { user: 'guessed', task: 'changed', rollback: 'served' } satisfies Record<
  string,
  WriteEvidence
>;
export type SwitchActor = keyof typeof EVIDENCE_NEEDED;

export interface OlderDataMount {
  service: string;
  /** What the service would mount. */
  mount: TrackedMount;
  /** The last use of that directory, or undefined if no node has recorded one. */
  older: NodeWriteRecord | undefined;
  /** The later use of a directory that the service would leave. */
  newer: NodeWriteRecord;
  evidence: WriteEvidence;
  /** False for a cache or deployed code. Then a warning is enough. */
  isData: boolean;
  /** The service had `newer` in addition to `mount`, and the store has lost that. */
  isLostMount?: boolean;
}

export interface ServiceWrites {
  /** The records of the service, also under its other names. */
  own: readonly NodeWriteRecord[];
  /** The records of other services that have used one of the task's directories. */
  others?: readonly NodeWriteRecord[];
  /** Whether the service has used a directory of which there is no record. */
  hasUsed?: (mount: TrackedMount, newer: NodeWriteRecord) => boolean;
  /** The data epoch of the stored service. Later writes show a switch that the store has lost. */
  dataEpoch?: number | undefined;
  /** What the stored service's last switch has given up. */
  givenUp?: readonly GivenUpDirectory[] | undefined;
}

type Finding = Pick<OlderDataMount, 'older' | 'newer' | 'evidence' | 'isLostMount'>;

const compareByStart = (a: WriteRecord, b: WriteRecord): number =>
  getStartEpoch(a) - getStartEpoch(b) || compareByTime(a, b);
const rankEvidence = ({ evidence }: Pick<Finding, 'evidence'>): number => EVIDENCE.indexOf(evidence);
const rankTarget = ({ mount, newer }: OlderDataMount): number => Number(newer.target === mount.target);

/**
 * Puts first the finding that decides about a mount, and that users read. The directories of one task have the same
 * epoch, and their times differ only by chance. Of those, the one at the mount's own target has replaced it.
 */
const compareByRelevance = (a: OlderDataMount, b: OlderDataMount): number =>
  rankEvidence(b) - rankEvidence(a) ||
  getStartEpoch(b.newer) - getStartEpoch(a.newer) ||
  Number(b.isData) - Number(a.isData) ||
  rankTarget(b) - rankTarget(a) ||
  compareByTime(b.newer, a.newer);

/** Returns every pair of a mount and a directory that has followed it. For each mount, the strongest comes first. */
export function findOlderData(task: MountingTask, writes: ServiceWrites): OlderDataMount[] {
  const { own, others = [], hasUsed, dataEpoch = Infinity, givenUp = [] } = writes;
  const mounts = listTrackedMounts(task);
  const othersByService = [...Map.groupBy(others, ({ service }) => service).values()];
  const underOwnName = own.filter(({ service }) => service === task.service_name);
  const findForMount = (mount: TrackedMount): Finding[] => {
    const originals = own.filter((record) => isOriginal(task, mount, record));
    const older = findLastUse(own, mount) ?? findLatestWrite(originals, compareByStart);
    const left = listLeftRecords(mount, mounts, own);
    const foreign = findLatestWrite(
      others.filter((record) => isWritten(record) && isSameLocation(record, mount)),
      compareByTime,
    );
    // A tool has no data folder of its own, so it sees whichever folder of the mount the server has gone on with.
    const isVisible = ({ newer }: Finding): boolean =>
      runsOnlyTools(task.spec.container_spec) && isMounted(newer, [{ ...mount, data_folder: '' }]);
    const followed = othersByService
      .flatMap((records) => followOtherService(records, older, mount, mounts))
      .filter((finding) => !isVisible(finding));
    const unmatched = listUnmatchedRecords(mounts, own);
    // That another service has filled the directory does not show that it takes the place of a cache.
    const unmatchedData = unmatched.filter(
      (record) => record.database !== '' || holdsData(task, record.target, isHostFolder(record)),
    );
    if (!older)
      return [
        ...left.flatMap((newer) => judgeFirstUse(newer, foreign, hasUsed?.(mount, newer))),
        ...unmatchedData.flatMap((newer) => judgeFirstUseElsewhere(newer, foreign, own)),
        ...followed,
      ];
    const judge = (records: NodeWriteRecord[]): Finding[] => records.flatMap((newer) => judgeReturn(older, newer));
    const atTarget = judge(left);
    // A directory that was added beside the one at the target has not replaced it.
    const isLater = (record: NodeWriteRecord): boolean =>
      atTarget.every(({ newer }) => getStartEpoch(newer) < getStartEpoch(record));
    const successors = isWritten(older) ? unmatched : unmatchedData;
    const elsewhere = isWritten(older) || foreign ? judge(successors.filter(isLater)) : [];
    // A service that was added later under a former name has worked beside this one, and has not replaced it.
    const ownUse = findLastUse(underOwnName, mount);
    const isOutlasted = (record: NodeWriteRecord): boolean =>
      record.service !== task.service_name && ownUse !== undefined && compareByTime(ownUse, record) >= 0;
    // The rule about empty data judges a change that undoes these, but it never sees a restore of the managers, or
    // what a task writes between an automatic rollback and its stop.
    const judgeLostSwitch = (records: NodeWriteRecord[], isLostMount: boolean): Finding[] =>
      records.flatMap((newer) => {
        const evidence = weighWrites(newer, dataEpoch) ?? weighLateWrites(newer, givenUp);
        return evidence && !newer.isExpendable && !isOutlasted(newer) ? { older, newer, evidence, isLostMount } : [];
      });
    const added = judgeLostSwitch(listAddedMounts(task, mounts, older, own), true);
    const outer = judgeLostSwitch(listOuterSuccessors(mount, mounts, older, own), false);
    return [...atTarget, ...elsewhere, ...added, ...outer, ...followed];
  };
  return mounts
    .filter(({ isWritable }) => isWritable)
    .flatMap((mount) =>
      findForMount(mount)
        .map((finding) => ({ ...finding, service: task.service_name, mount, isData: isData(task, mount, finding) }))
        .sort(compareByRelevance),
    );
}

export const findLastUse = (records: readonly NodeWriteRecord[], mount: TrackedMount): NodeWriteRecord | undefined =>
  findLatestWrite(
    records.filter((record) => !record.isOutOfReach && isSameLocation(record, mount)),
    compareByStart,
  );

/** Whether the record is of the host folder that a deploy copies into the mount's project volume. */
export function isOriginal(
  { spec }: MountingTask,
  mount: TrackedMount,
  record: DataLocation & Pick<WriteRecord, 'target'>,
): boolean {
  const project = spec.container_spec.project_mounts.find(({ volume }) => volume !== '' && volume === mount.volume);
  const suffix = project && cleanPath(`${project.path}/${mount.path}`);
  return (
    suffix !== undefined &&
    isHostFolder(record) &&
    (suffix === '/' ? record.target === mount.target : record.path.endsWith(suffix)) &&
    isSameLocation({ ...record, data_folder: mount.data_folder }, record)
  );
}

export const isMounted = (record: NodeWriteRecord, mounts: readonly TrackedMount[]): boolean =>
  !record.isOutOfReach && mounts.some((mount) => containsLocation(mount, record));

/** Returns the records of the directories whose place the mount takes. */
function listLeftRecords(
  { target }: TrackedMount,
  mounts: readonly TrackedMount[],
  records: readonly NodeWriteRecord[],
): NodeWriteRecord[] {
  const atTarget = mounts.filter((mount) => arePathsNested(mount.target, target));
  return records.filter(
    (record) => !record.isExpendable && arePathsNested(record.target, target) && !isMounted(record, atTarget),
  );
}

/** Returns the records of directories that are gone together with their targets, as after a change of the image. */
const listUnmatchedRecords = (
  mounts: readonly TrackedMount[],
  records: readonly NodeWriteRecord[],
): NodeWriteRecord[] =>
  records.filter(
    (record) =>
      !record.isExpendable &&
      !isMounted(record, mounts) &&
      !mounts.some((mount) => arePathsNested(mount.target, record.target)),
  );

/**
 * Returns the directories with data that the task lacks, although the service had them during its last use of `older`.
 * One whose target has an earlier directory again is a return to that directory.
 */
const listAddedMounts = (
  task: MountingTask,
  mounts: readonly TrackedMount[],
  older: NodeWriteRecord,
  own: readonly NodeWriteRecord[],
): NodeWriteRecord[] =>
  own.filter(
    (record) =>
      getStartEpoch(record) === getStartEpoch(older) &&
      !isMounted(record, mounts) &&
      !mounts.some((mount) => mount.isWritable && mount.target === record.target && findLastUse(own, mount)) &&
      (record.database !== '' || holdsData(task, record.target, isHostFolder(record))),
  );

/** Returns the outer directories that have taken the writes to the mount since it was removed. */
function listOuterSuccessors(
  { target }: TrackedMount,
  mounts: readonly TrackedMount[],
  older: NodeWriteRecord,
  own: readonly NodeWriteRecord[],
): NodeWriteRecord[] {
  return mounts
    .flatMap((other) => (target !== other.target && isWithin(target, other.target) && findLastUse(own, other)) || [])
    .filter((record) => getStartEpoch(record) > getStartEpoch(older))
    .filter((record) => !own.some((other) => other.target === target && getStartEpoch(other) >= getStartEpoch(record)));
}

/** Compares two records of a service by their epochs, which do not depend on the nodes' clocks. */
function judgeReturn(older: NodeWriteRecord, newer: NodeWriteRecord): Finding[] {
  const leftAt = getStartEpoch(older);
  // A record without `start_epoch` does not say whether a task that has failed beside the old one has written.
  const isFailedAttempt = newer.start_epoch === 0 && older.in_use && !newer.in_use;
  const hasOutlasted = newer.service === older.service ? isFailedAttempt : compareByTime(older, newer) > 0;
  if (getStartEpoch(newer) <= leftAt || hasOutlasted) return [];
  return [
    {
      older,
      newer,
      evidence: weighWrites(newer, leftAt) ?? (newer.isStarting && isWritten(older) ? 'guessed' : 'unwritten'),
    },
  ];
}

/** Returns undefined if no file has changed after the epoch. */
function weighWrites(record: NodeWriteRecord, epoch: number): WriteEvidence | undefined {
  if (getChangeEpoch(record) <= epoch) return undefined;
  if (record.isGuessed) return 'guessed';
  return record.epoch > epoch ? 'served' : 'changed';
}

/** Returns undefined unless an automatic rollback has left the directory, whose last task turns out to have served. */
function weighLateWrites(record: NodeWriteRecord, givenUp: readonly GivenUpDirectory[]): WriteEvidence | undefined {
  const isConditional = givenUp.some((entry) => entry.unless_ready && namesRecord(entry, record));
  return isConditional && hasLastTaskServed(record) ? 'served' : undefined;
}

export const hasLastTaskServed = ({ epoch, start_epoch }: WriteRecord): boolean => epoch > 0 && epoch >= start_epoch;

/** A directory that another service has filled after the last switch is a copy of the newer data, not older data. */
function judgeFirstUse(newer: NodeWriteRecord, older: NodeWriteRecord | undefined, hasUsed = false): Finding[] {
  if (!isWritten(newer)) return [];
  if (hasUsed) return [{ older: undefined, newer, evidence: weighWrites(newer, 0) ?? 'changed' }];
  const isEarlier = older && (compareByTime(older, newer) < 0 || getStartEpoch(older) < getStartEpoch(newer));
  return isEarlier ? [{ older, newer, evidence: 'guessed' }] : [];
}

/**
 * At another target, the directory may be an addition. It counts only if nobody writes to it any more, and the service
 * leaves what it has written last.
 */
function judgeFirstUseElsewhere(
  newer: NodeWriteRecord,
  older: NodeWriteRecord | undefined,
  own: readonly NodeWriteRecord[],
): Finding[] {
  const isLast = own.filter(isWritten).every((record) => getStartEpoch(record) <= getStartEpoch(newer));
  return older && isLast && compareByTime(older, newer) < 0 ? judgeFirstUse(newer, older) : [];
}

/** A service that has left the directory for another may be this one, renamed without a deploy that shows it. */
function followOtherService(
  records: readonly NodeWriteRecord[],
  ownUse: NodeWriteRecord | undefined,
  mount: TrackedMount,
  mounts: readonly TrackedMount[],
): Finding[] {
  const record = findLastUse(records, mount);
  if (!record || (ownUse && compareByTime(ownUse, record) >= 0)) return [];
  return listLeftRecords(mount, mounts, records)
    .flatMap((newer) => judgeReturn(record, newer))
    .flatMap((finding) => (finding.evidence === 'unwritten' ? [] : { ...finding, evidence: 'guessed' }));
}

const isData = (task: MountingTask, mount: TrackedMount, { newer, isLostMount = false }: Finding): boolean =>
  isLostMount ||
  isConvertedOriginal({ mount, newer }) ||
  newer.database !== '' ||
  holdsData(task, mount.target, isHostFolder(mount) && isHostFolder(newer));

/** Whether a project folder was converted to a volume, and the service would return to the original folder. */
export const isConvertedOriginal = ({ mount, newer }: Pick<OlderDataMount, 'mount' | 'newer'>): boolean =>
  isHostFolder(mount) && newer.is_project_folder;

export const isEnoughToStop = (actor: SwitchActor, finding: Pick<OlderDataMount, 'evidence'>): boolean =>
  rankEvidence(finding) >= rankEvidence({ evidence: EVIDENCE_NEEDED[actor] });

/**
 * Whether the writes are from before the service's last switch, and that switch has named their directory. A stored
 * service may lack `data_switch`, and a switch to a directory without a record names none.
 */
export function isGivenUp(
  { older, newer, evidence }: OlderDataMount,
  { data_epoch, data_switch }: Pick<Service, 'data_epoch' | 'data_switch'>,
): boolean {
  if (getChangeEpoch(newer) > data_epoch) return false;
  const isNamed = (entry: GivenUpDirectory): boolean =>
    namesRecord(entry, newer) && !(entry.unless_ready && evidence === 'served');
  return !data_switch || !older || data_switch.given_up.some(isNamed);
}

/** Returns the older data that keeps a task from starting. */
export const listUnaccepted = (
  findings: readonly OlderDataMount[],
  consent: Pick<Service, 'data_epoch' | 'data_switch'>,
): OlderDataMount[] =>
  findings.filter((finding) => finding.isData && isEnoughToStop('task', finding) && !isGivenUp(finding, consent));

/** Returns the strongest finding of each mount. */
export const listFirstPerMount = (findings: readonly OlderDataMount[]): OlderDataMount[] =>
  findings.filter(({ mount }, index) => findings.findIndex((other) => other.mount.target === mount.target) === index);
