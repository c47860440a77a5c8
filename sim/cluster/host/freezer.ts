/** The calls of the backup method `freeze`: the private copies of all hosts, and which containers are frozen. */
import { must } from '../../../lib/assert.js';
import { sleep } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { raceWithAbort, resolvesWithin } from '../../../lib/timeout.js';
import { formatMillis } from '../../../lib/units.js';
import { isWithin } from '../../../model/host-paths/binds.js';
import type { NodeCallRequest, NodeCallResult } from '../../../model/volume/calls/calls.js';
import { FREEZE_SIGNALS, type FreezeVolume } from '../../../model/volume/calls/freeze.js';
import type { Surroundings } from '../surroundings.js';
import { contentOf, type Content, type Disk } from './disk.js';
import { listMounts, type DiskEngine } from './engine.js';
import { readSource } from './folder-calls.js';
import { type CallContext, type Handlers } from './handlers.js';
import type { Host } from './host.js';
import { BYTES } from './vault.js';

const REFRESH_MS = [50, 300, 2_000, 10_000];
const COPY_MS = Array.from({ length: 18 }, (_, index) => 20 + 30 * index);
/** Both are beyond the limit for members of quorum groups, and the last one is beyond the default limit. */
const SLOW_COPY_MS = [1_200, 3_000];
const SIGNAL_MS = [2, 2, 5, 20, 50];
const SIZE = { bytes: BYTES, files: 1 };

type Container = DiskEngine['containers'][number];

interface PrivateCopy {
  /** Undefined unless it is of one moment. */
  id?: string;
  content: Content;
}

const listWriters = ({ engine }: Host, volumes: readonly FreezeVolume[]): Container[] =>
  engine.containers.filter(
    ({ state, config }) =>
      state === 'running' &&
      listMounts(config).some(
        ({ source, isReadOnly }) =>
          !isReadOnly &&
          volumes.some(({ name, folder }) => (folder === undefined ? source === name : isWithin(source, folder))),
      ),
  );

const isSameContent = (a: Content, b: Content): boolean =>
  (Object.keys(contentOf(a)) as (keyof Content)[]).every((key) => a[key] === b[key]);

export class Freezer {
  /** Whether a copy may take longer than a freeze may last, although nothing has failed. */
  mayBeSlow = true;
  readonly #around: Surroundings;
  readonly #copies = new WeakMap<Disk, Map<string, PrivateCopy>>();
  readonly #frozen = new Set<Container>();
  #lastId = 0;

  constructor(around: Surroundings) {
    this.#around = around;
  }

  readonly calls = {
    'freeze-measure': () => ({ bytes: BYTES }),
    'freeze-refresh': async ({ volume }, host, { work }) => {
      const { name } = volume;
      await work(...REFRESH_MS);
      const [copies, content] = [this.#getCopies(host), readSource(host, volume)];
      const copy = copies.get(name);
      if (copy?.id !== undefined && isSameContent(copy.content, content)) return { ...SIZE, unchanged: copy.id };
      copies.set(name, { content });
      return SIZE;
    },
    'freeze-copy': (request, host, context) => this.#copyFrozen(request, host, context),
    'freeze-clean': ({ keep }, host) => {
      const copies = this.#getCopies(host);
      for (const name of copies.keys()) if (!keep.includes(name)) copies.delete(name);
      return {};
    },
  } satisfies Partial<Handlers>;

  get isActive(): boolean {
    return this.#frozen.size > 0;
  }
  isFrozen(container: Container): boolean {
    return this.#frozen.has(container);
  }

  /** Returns what `backup-store` finds in the private copy. */
  read(host: Host, name: string, id: string): Content {
    const copy = this.#getCopies(host).get(name);
    if (copy?.id !== id) throw swarmError('FREEZE_DISTURBED', { name, why: 'it was written after the freeze' });
    return copy.content;
  }

  async #copyFrozen(
    { volumes, maxFreeze, coordinated }: NodeCallRequest<'freeze-copy'>,
    host: Host,
    context: CallContext,
  ): Promise<NodeCallResult<'freeze-copy'>> {
    const { clock, dice } = this.#around;
    const names = volumes.map(({ name }) => name);
    const copies = this.#getCopies(host);
    const exchange = coordinated ? openSignalChannel(context) : () => Promise.resolve();
    for (const volume of volumes) copies.set(volume.name, { content: readSource(host, volume) });
    await exchange(FREEZE_SIGNALS.ready, FREEZE_SIGNALS.freeze);

    const [writers, frozenAt] = [listWriters(host, volumes), clock.now()];
    for (const writer of writers) this.#frozen.add(writer);
    const contents = volumes.map((volume) => readSource(host, volume));
    const copying = sleep(clock, dice.pick(this.mayBeSlow ? [...COPY_MS, ...SLOW_COPY_MS] : COPY_MS)).then(() =>
      context.work(0),
    );
    const done = Promise.all([copying, exchange(FREEZE_SIGNALS.frozen, FREEZE_SIGNALS.thaw)]);
    try {
      // The world's clock runs on if the daemon or the leader has stalled or died.
      if (!(await resolvesWithin(clock, maxFreeze, done)))
        throw swarmError('FREEZE_OVERTIME', { limit: formatMillis(maxFreeze) });
    } finally {
      for (const writer of writers) this.#frozen.delete(writer);
    }

    if (listWriters(host, volumes).some((writer) => !writers.includes(writer)))
      throw swarmError('FREEZE_DISTURBED', { name: names.join(), why: 'a task has started during the freeze' });
    const results = names.map((name, index) => {
      const id = `frozen-${++this.#lastId}`;
      copies.set(name, { id, content: must(contents[index], 'the content of a volume') });
      return { ...SIZE, id };
    });
    return { copies: results, pause: writers.length > 0 ? clock.now() - frozenAt : 0 };
  }

  #getCopies({ disk }: Host): Map<string, PrivateCopy> {
    return this.#copies.getOrInsertComputed(disk, () => new Map());
  }
}

/** Returns a function that sends a signal to the leader, and waits for its answer. */
function openSignalChannel({ upload = [], download, work, signal }: CallContext) {
  const received = (async function* () {
    for await (const chunk of upload) yield* Buffer.from(chunk).toString();
  })();
  return async (sent: string, awaited: string): Promise<void> => {
    await work(...SIGNAL_MS);
    await download?.(Buffer.from(sent));
    for (;;) {
      const { done, value } = await raceWithAbort(received.next(), signal);
      if (done) throw swarmError('CANCELLED', { why: 'the manager has gone' });
      if (value === awaited) return work(...SIGNAL_MS);
    }
  };
}
