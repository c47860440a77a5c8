/**
 * Reports to the managers which anonymous volumes this node's tasks have, and how much the tasks have written to them.
 * Changes nothing.
 */
import type { EngineClient } from '../../engine/client.js';
import { TASK_LABEL } from '../../engine/labels.js';
import { taskOf } from '../../engine/log-files.js';
import type { ListedContainer } from '../../engine/own-containers.js';
import { rfc3339, type Clock, type Millis, type Nanos } from '../../lib/clock.js';
import { messageOf } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import type { Log } from '../../lib/log.js';
import { resolvesWithin } from '../../lib/within.js';
import { DEFAULT_HEALTH_INTERVAL } from '../../model/service/monitor.js';
import { isAnonymousName, keptUntil } from '../../model/volume/anonymous.js';
import type { AnonymousCalls } from '../../model/volume/calls/anonymous.js';
import type { AnonymousVolume } from '../../proto/gen/swarm/v1/AnonymousVolume.js';
import type { ImageVolumes } from '../../proto/gen/swarm/v1/ImageVolumes.js';
import type { CallHandlers } from '../server/calls.js';
import { withoutDigest } from '../task/images.js';
import type { KeptVolume, KeptVolumes } from './kept-volumes.js';
import { taskVolumes, type TaskVolume, type TaskVolumes } from './task-volumes.js';
import { writtenIn } from './written.js';

/** How long a usage sample waits for the scan. After that, a later sample gets the result. */
const WITHIN: Millis = 1000;
/**
 * A container's volumes are scanned again no sooner than this multiple of the scan's duration, so that scans do not
 * keep a disk busy.
 */
const REST = 1000;

interface Options {
  engine: Pick<EngineClient, 'get' | 'find'>;
  kept: Pick<KeptVolumes, 'list'>;
  clock: Clock;
  log: Log;
}

interface Watched {
  /** Undefined if the container is gone. */
  task: TaskVolumes | undefined;
  written: AnonymousVolume[];
  dueAt: Millis;
}

export class AnonymousSurvey {
  readonly #options: Options;
  /** By the ids of running containers. Each container is inspected only once. */
  readonly #watched = new Map<string, Watched>();
  #isReading = false;

  constructor(options: Options) {
    this.#options = options;
  }

  readonly calls: CallHandlers<keyof AnonymousCalls> = {
    'anonymous-volumes': async ({ services }) => ({ volumes: await this.#list(services) }),
    'image-volumes': async ({ images }) => {
      const found = await Promise.all(images.map((image) => this.#declared(image)));
      return { images: found.filter((one) => one !== undefined) };
    },
  };

  /**
   * Returns the anonymous volumes to which these running containers have written, largest first, for a usage sample.
   * Never rejects.
   */
  async written(containerIds: readonly string[]): Promise<AnonymousVolume[]> {
    if (!this.#isReading) await resolvesWithin(this.#options.clock, WITHIN, this.#read(containerIds));
    return containerIds
      .flatMap((id) => this.#watched.get(id)?.written ?? [])
      .sort((a, b) => b.written_bytes - a.written_bytes)
      .slice(0, limits.sample_anonymous_volumes_max);
  }

  async #read(containerIds: readonly string[]): Promise<void> {
    const { engine, clock, log } = this.#options;
    this.#isReading = true;
    const running = new Set(containerIds);
    for (const id of this.#watched.keys()) if (!running.has(id)) this.#watched.delete(id);
    for (const id of running) {
      try {
        const watched = this.#watched.get(id) ?? { task: await taskVolumes(engine, id), written: [], dueAt: 0 };
        this.#watched.set(id, watched);
        const began = clock.monotonic();
        if (!watched.task || began < watched.dueAt) continue;
        const volumes = await this.#describe(watched.task, began + limits.volume_scan_ms);
        watched.written = volumes.filter(({ written_bytes }) => written_bytes > 0);
        watched.dueAt = began + REST * (clock.monotonic() - began);
      } catch (error) {
        log.debug({ container: id, reason: messageOf(error) }, 'cannot read the anonymous volumes of a task');
      }
    }
    this.#isReading = false;
  }

  async #list(services: readonly string[] | undefined): Promise<AnonymousVolume[]> {
    const { engine, kept, clock } = this.#options;
    const until = clock.monotonic() + limits.anonymous_listing_ms;
    const query = { all: !services, filters: { label: [TASK_LABEL] } };
    const listed = await engine.get<(ListedContainer & { Mounts: { Name?: string }[] | null })[]>(
      '/containers/json',
      query,
    );
    const wanted = listed
      .filter(({ Mounts }) => Mounts?.some(({ Name = '' }) => isAnonymousName(Name)))
      .filter((container) => services?.includes(taskOf(container)?.service ?? '') ?? true);
    const ofTasks = await Promise.all(
      wanted.map(async ({ Id }) => {
        const task = await taskVolumes(engine, Id);
        return task ? this.#describe(task, until) : [];
      }),
    );
    const ofEnded = services ? [] : (await kept.list()).filter(({ isWanted }) => isWanted).map(describeKept);
    return [...new Map([...ofEnded, ...ofTasks.flat()].map((volume) => [volume.name, volume])).values()];
  }

  #describe(task: TaskVolumes, until: Millis): Promise<AnonymousVolume[]> {
    const { service, slot, endedAt } = task;
    const kept_until = endedAt === undefined ? '' : rfc3339(keptUntil({ endedAt }));
    const describe = async ({ name, folder, target }: TaskVolume): Promise<AnonymousVolume> => {
      const { isWritten, bytes } = await writtenIn(folder, task, () => this.#options.clock.monotonic() > until);
      return { name, node_id: '', service, slot, target, is_written: isWritten, written_bytes: bytes, kept_until };
    };
    return Promise.all(task.anonymous.map(describe));
  }

  /**
   * Returns the paths that the image declares with VOLUME, or undefined if the node does not have the image. Falls back
   * to an earlier image with the same tag, which most likely declares the same volumes.
   */
  async #declared(image: string): Promise<ImageVolumes | undefined> {
    for (const name of new Set([image, withoutDigest(image) ?? image])) {
      const path = `/images/${encodeURIComponent(name)}/json`;
      const found = await this.#options.engine.find<{ Config?: ImageConfig | null }>(path);
      if (found) return describeImage(image, found.Config ?? {});
    }
    return undefined;
  }
}

interface ImageConfig {
  Volumes?: object | null;
  Healthcheck?: { Test?: string[] | null; Interval?: Nanos; StartPeriod?: Nanos } | null;
}

function describeImage(image: string, { Volumes, Healthcheck: check }: ImageConfig): ImageVolumes {
  const hasCheck = (check?.Test?.[0] ?? 'NONE') !== 'NONE';
  return {
    image,
    targets: Object.keys(Volumes ?? {}),
    check_interval: hasCheck ? check?.Interval || DEFAULT_HEALTH_INTERVAL : 0,
    check_start_period: check?.StartPeriod ?? 0,
  };
}

function describeKept(kept: KeptVolume): AnonymousVolume {
  const { name, service, slot, target, writtenBytes: written_bytes } = kept;
  const kept_until = rfc3339(keptUntil(kept));
  return { name, node_id: '', service, slot, target, is_written: true, written_bytes, kept_until };
}
