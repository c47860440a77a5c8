/** The two steps of a round: a refresh of each private copy while the writers run, and then the freeze. */
import { readFile } from 'node:fs/promises';
import { basename, dirname } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { findVolumeFolder, type EngineVolume } from '../../engine/archives/volume-folder.js';
import { must } from '../../lib/assert.js';
import { timeBulkWork } from '../../lib/bulk-throttle.js';
import { SECOND, sleep, type Millis } from '../../lib/clock.js';
import { getErrorMessage, hasCode, SwarmError, swarmError } from '../../lib/errors.js';
import { generateId } from '../../lib/id.js';
import { formatMillis } from '../../lib/units.js';
import { isWithin } from '../../model/host-paths/binds.js';
import type { NodeCallRequest, NodeCallResult } from '../../model/volume/calls/calls.js';
import type { FreezeVolume } from '../../model/volume/calls/freeze.js';
import { VolumeCallError } from '../../model/volume/calls/volume-error.js';
import { isSameCopy } from '../../model/volume/marks.js';
import { resolveExistingFolder } from '../host-folders/resolve.js';
import { ensureStandIn } from '../host-folders/stand-in.js';
import { parseMountInfo } from '../host-paths/mount-table.js';
import { formatSeed } from '../project/seed-record.js';
import type { NodeCallContext } from '../server/calls.js';
import type { VolumeEngine } from '../volumes/engine.js';
import { readMark } from '../volumes/marks.js';
import { createBarrier, NO_BARRIER, type FreezeBarrier } from './barrier.js';
import { removeCopiesFolder } from './copy-folder.js';
import type { FreezeDeps } from './deps.js';
import { estimateFreeze } from './estimate.js';
import { whileFrozen } from './freeze.js';
import { isGone, type Freezer } from './freezer.js';
import { describeLargestChange } from './largest-change.js';
import type { OpenFiles } from './plan.js';
import { measureCopy, PrivateCopy, type CopyUpdater, type CopyPass, type HostSource } from './private-copy.js';
import { checkFreezable, listOpenFiles, listWriters, type WritingContainer } from './writers.js';

/** What both steps work with. */
interface Round {
  deps: FreezeDeps;
  /** Of the volumes. */
  names: string[];
  updaters: CopyUpdater[];
  writers: WritingContainer[];
  freezers: Freezer[];
  maxFreeze: Millis;
  signal: AbortSignal;
}

interface FoundVolume {
  volume: EngineVolume;
  source: HostSource | undefined;
}

/** After a longer pass, another one copies what has changed meanwhile. */
const QUICK_PASS: Millis = SECOND;
const LIVE_PASSES_MAX = 3;
/** The engine reports the exit of a container within this time. */
const EXIT_REPORT_DELAY: Millis = SECOND;

export function measureChanges(
  deps: FreezeDeps,
  { volume, period }: NodeCallRequest<'freeze-measure'>,
  { signal }: NodeCallContext,
): Promise<NodeCallResult<'freeze-measure'>> {
  return withRound(deps, { volumes: [volume], maxFreeze: 0, signal }, async (round) => {
    const updater = must(round.updaters[0], 'the private copy');
    const since = deps.clock.now() - period;
    return { bytes: updater.copy.canClone ? 0 : await updater.measureChanges(since, { isLive: true, signal }) };
  });
}

export function refreshCopy(
  deps: FreezeDeps,
  { volume, maxFreeze }: NodeCallRequest<'freeze-refresh'>,
  { signal }: NodeCallContext,
): Promise<NodeCallResult<'freeze-refresh'>> {
  const refresh = () =>
    withRound(deps, { volumes: [volume], maxFreeze, signal }, async (round) => {
      const updater = must(round.updaters[0], 'the private copy');
      const size = measureCopy(await runLivePasses(round, updater));
      await updater.checkXattrs({ isLive: true, signal });
      const { frozen, volume } = updater.copy;
      return { ...size, ...(frozen?.seed === formatSeed(volume) && { unchanged: frozen.id }) };
    });
  const hadCopy = deps.copies.has(volume.name);
  return refresh().catch((error: unknown) => {
    // The copy was removed, and a new one may succeed.
    if (hadCopy && hasCode(error, 'FREEZE_COPY_FAILED')) return refresh();
    throw error;
  });
}

export function freezeCopies(
  deps: FreezeDeps,
  { volumes, maxFreeze, coordinated }: NodeCallRequest<'freeze-copy'>,
  context: NodeCallContext,
): Promise<NodeCallResult<'freeze-copy'>> {
  const { signal } = context;
  const barrier = coordinated ? createBarrier(context, deps.clock) : NO_BARRIER;
  return withRound(deps, { volumes, maxFreeze, signal }, async (round) => {
    for (const updater of round.updaters)
      if (updater.copy.record.size === 0) await blameOnFailure(updater, runLivePasses(round, updater));
    checkTotalEstimate(round);
    await barrier.awaitAllReady();
    const ids = round.writers.map(({ id }) => id);
    const freezing = deps.containerMutex.run(ids, () => runFrozenPasses(round, barrier));
    const { result, pause } = await freezing.catch(async (error: unknown) => {
      // A new container explains a changed file, and the user need not look for another writer.
      if (hasCode(error, 'FREEZE_DISTURBED')) await checkSameWriters(round);
      throw error;
    });
    await checkSameWriters(round);
    for (const { updater, pass } of result) {
      await blameOnFailure(updater, updater.checkCopy(pass, { isLive: true, signal }));
      await blameOnFailure(updater, updater.checkXattrs({ isLive: true, signal }));
    }
    const copies = result.map(({ updater, pass, seed }) => {
      updater.copy.frozen = { id: generateId(deps.random), seed };
      return { id: updater.copy.frozen.id, ...measureCopy(pass) };
    });
    return { copies, pause };
  });
}

const findOpenFiles = ({ deps: { volumeGuard, clock }, names, signal }: Round): Promise<OpenFiles> =>
  listOpenFiles(volumeGuard.engine, names, { clock, signal });

/** Throws FREEZE_TOO_LARGE. A cold cache or a first copy slows the early passes, so only the last one can refuse. */
async function runLivePasses(round: Round, updater: CopyUpdater): Promise<CopyPass> {
  const [{ deps, maxFreeze, signal }, { copy }] = [round, updater];
  const options = { isLive: true, signal };
  for (let count = 1; ; count++) {
    const openFiles = await findOpenFiles(round);
    const [pass, listing] = await timeBulkWork(deps.clock, () => updater.plan(openFiles, options));
    const startedAt = deps.clock.monotonic();
    copy.estimate = estimateFreeze(pass, { listing, copying: 0 }, copy.canClone);
    if (copy.estimate.duration <= maxFreeze) {
      const [, copying] = await timeBulkWork(deps.clock, () => updater.apply(pass, options));
      copy.estimate = estimateFreeze(pass, { listing, copying }, copy.canClone);
    }
    const [fits, isLast] = [copy.estimate.duration <= maxFreeze, count === LIVE_PASSES_MAX];
    if (fits && (isLast || deps.clock.monotonic() - startedAt < QUICK_PASS)) return pass;
    if (isLast) throw createTooLargeError(copy, formatMillis(maxFreeze), describeLargestChange([pass]));
  }
}

/** Volumes that fit one by one may not fit into one freeze. Then the slowest is refused. */
function checkTotalEstimate({ updaters, maxFreeze }: Round): void {
  const copies = updaters.map(({ copy }) => copy).sort((a, b) => b.estimate.duration - a.estimate.duration);
  if (copies.reduce((sum, { estimate }) => sum + estimate.duration, 0) > maxFreeze)
    throw createTooLargeError(must(copies[0], 'a copy'), `${formatMillis(maxFreeze)} together with the other volumes`);
}

const createTooLargeError = ({ volume: { Name: name }, estimate }: PrivateCopy, limit: string, suggestion = '') =>
  new VolumeCallError(name, swarmError('FREEZE_TOO_LARGE', { name, found: estimate.cause, limit }, { suggestion }));

async function runFrozenPasses(round: Round, barrier: FreezeBarrier) {
  const { deps, updaters, freezers, maxFreeze, signal } = round;
  const openFiles = await findOpenFiles(round);
  const parts = updaters.map((updater) => ({ updater, passes: [] as CopyPass[], duration: 0 }));
  const runStep = <Result>(part: (typeof parts)[number], step: Promise<Result>): Promise<Result> => {
    const startedAt = deps.clock.monotonic();
    return blameOnFailure(part.updater, step).finally(() => (part.duration += deps.clock.monotonic() - startedAt));
  };
  const freezing = whileFrozen({ freezers, limit: maxFreeze, clock: deps.clock, signal }, async (signal) => {
    const options = { isLive: false, signal };
    await barrier.reportFrozen();
    const results = [];
    for (const part of parts) {
      const { updater } = part;
      updater.copy.frozen = undefined;
      const pass = await runStep(part, updater.plan(openFiles, options));
      part.passes.push(pass);
      const applying = updater.apply(pass, options).catch(async (error: unknown) => {
        // A file that has vanished is no fault of the copy.
        if (hasCode(error, 'FREEZE_COPY_FAILED')) await updater.checkVolumeUnchanged(pass, options);
        throw error;
      });
      await runStep(part, applying);
      results.push({ part, updater, pass, seed: formatSeed(updater.copy.volume) });
    }
    // The check comes last, so that it covers the instant at which all nodes were frozen.
    await barrier.awaitAllFrozen(signal);
    for (const { part, updater, pass } of results) await runStep(part, updater.checkVolumeUnchanged(pass, options));
    return results;
  });
  return freezing.catch((error: unknown) => {
    if (!hasCode(error, 'FREEZE_OVERTIME')) throw error;
    const { updater, passes } = must(parts.toSorted((a, b) => b.duration - a.duration)[0], 'the slowest volume');
    const message = getErrorMessage(error) + describeLargestChange(passes);
    throw new VolumeCallError(updater.copy.volume.Name, new SwarmError('FREEZE_OVERTIME', message));
  });
}

const blameOnFailure = <Result>({ copy: { volume } }: CopyUpdater, work: Promise<Result>): Promise<Result> =>
  work.catch((cause: unknown) => {
    const error = toRoundError(cause, volume.Name);
    throw error instanceof SwarmError ? new VolumeCallError(volume.Name, error) : error;
  });

/** A container that has started meanwhile was not frozen, and may have written through a mapping. */
async function checkSameWriters({ deps, names, writers }: Round): Promise<void> {
  for (const name of names) {
    const added = (await listWriters(deps.volumeGuard.engine, [name])).find(
      ({ id, startedAt }) => !writers.some((known) => known.id === id && known.startedAt === startedAt),
    );
    if (!added) continue;
    const why = `${added.name} has started during the freeze. Try again`;
    throw new VolumeCallError(name, swarmError('FREEZE_DISTURBED', { name, why }));
  }
}

async function withRound<Result>(
  deps: FreezeDeps,
  { volumes, maxFreeze, signal }: { volumes: FreezeVolume[]; maxFreeze: Millis; signal: AbortSignal },
  work: (round: Round) => Promise<Result>,
): Promise<Result> {
  const found: FoundVolume[] = [];
  for (const volume of volumes) found.push(await findVolume(deps, volume));
  const names = volumes.map(({ name }) => name);
  const writers = await listSettledWriters(deps, names, signal);
  try {
    const freezers = await Promise.all(
      writers.map((writer) => checkFreezable(writer, deps.findReadyCheck(writer.id), maxFreeze)),
    );
    return await withUpdaters(deps, found, async (updaters) => {
      for (const [index, { copy }] of updaters.entries())
        copy.budget = volumes[index]?.isBudgeted ? await deps.holder.openBudget() : undefined;
      return work({ deps, names, updaters, writers, freezers, maxFreeze, signal });
    });
  } catch (cause) {
    const error = toRoundError(cause, names.join(', '));
    // Such a copy would only waste space, or its record cannot be trusted.
    if (COPY_ENDING_CODES.some((code) => hasCode(error, code)))
      for (const { volume } of found) {
        if (error instanceof VolumeCallError && error.volume !== volume.Name) continue;
        deps.copies.delete(volume.Name);
        await removeCopiesFolder(volume);
      }
    throw error;
  }
}

/** A job that has just exited has no cgroup, but the engine may still list it. That is no reason for a refusal. */
async function listSettledWriters(
  { volumeGuard: { engine }, clock }: FreezeDeps,
  names: readonly string[],
  signal: AbortSignal,
): Promise<WritingContainer[]> {
  const writers = await listWriters(engine, names);
  if (writers.every(({ freezer }) => freezer)) return writers;
  await sleep(clock, EXIT_REPORT_DELAY, signal);
  return listWriters(engine, names);
}

const COPY_ENDING_CODES = [
  'FREEZE_NO_SPACE',
  'FREEZE_OVER_BUDGET',
  'FREEZE_OVER_SHARE',
  'FREEZE_TOO_LARGE',
  'FREEZE_UNSUPPORTED',
  'FREEZE_COPY_FAILED',
] as const;

function toRoundError(cause: unknown, name: string): unknown {
  if (!(cause instanceof Error && 'syscall' in cause)) return cause;
  return isGone(cause)
    ? swarmError('FREEZE_DISTURBED', { name, why: 'a container has exited during the round. Try again' }, { cause })
    : swarmError('FREEZE_COPY_FAILED', { detail: getErrorMessage(cause) }, { cause });
}

/** Opens the private copies of the volumes, and creates those that are missing. */
async function withUpdaters<Result>(
  deps: FreezeDeps,
  [first, ...others]: readonly FoundVolume[],
  use: (updaters: CopyUpdater[]) => Promise<Result>,
): Promise<Result> {
  if (!first) return use([]);
  const { volume, source } = first;
  const known = deps.copies.get(volume.Name);
  const copy =
    known?.exists && isDeepStrictEqual(known.source, source)
      ? known
      : await PrivateCopy.create(volume, source, deps.random);
  deps.copies.set(volume.Name, copy);
  return copy.open(deps.clock, (updater) => withUpdaters(deps, others, (rest) => use([updater, ...rest])));
}

async function findVolume({ volumeGuard }: FreezeDeps, { name, mark, folder }: FreezeVolume): Promise<FoundVolume> {
  await volumeGuard.check(name);
  const source = folder === undefined ? undefined : await findHostSource(volumeGuard.engine, folder);
  const volume = await (folder === undefined
    ? volumeGuard.engine.findVolume(name)
    : ensureStandIn(volumeGuard.engine, folder));
  if (!volume) throw swarmError('BACKUP_VOLUME_MISSING', { name });
  if (!isSameCopy(readMark(volume), mark)) throw swarmError('VOLUME_MISSING', { name });
  const [user] = await volumeGuard.engine.listContainers({ volume: name }, true);
  if (!(await findVolumeFolder(volumeGuard.engine.client, volume, user?.Id))) {
    const why = 'that needs a volume without driver options, GNU tar, and an engine on this host that is not rootless';
    throw swarmError('FREEZE_UNSUPPORTED', { name, why });
  }
  const mounts = parseMountInfo(await readFile('/proc/self/mountinfo', 'utf8'));
  const inner = mounts.find(({ point }) => isWithin(point, volume.Mountpoint));
  if (inner) throw swarmError('FREEZE_UNSUPPORTED', { name, why: `a file system is mounted at ${inner.point}` });
  return { volume, source };
}

async function findHostSource(engine: VolumeEngine, path: string): Promise<HostSource> {
  const { realPath, stats } = await resolveExistingFolder(engine, path);
  return stats.isFile() ? { folder: dirname(realPath), file: basename(realPath) } : { folder: realPath, file: '' };
}
