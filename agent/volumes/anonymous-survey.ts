/**
 * Answers which anonymous volumes the engine has created for this node's tasks, and how much the tasks have written to
 * them. It also reports which volumes an image declares. It changes nothing.
 */
import type { EngineClient } from '../../engine/client.js';
import { TASK_LABEL } from '../../engine/labels.js';
import { findContainerTask } from '../../engine/log-files.js';
import type { ListedContainer } from '../../engine/own-containers.js';
import { formatRfc3339, type Clock, type Millis } from '../../lib/clock.js';
import { limits } from '../../lib/limits.js';
import { summarizeImageConfig } from '../../model/image/config.js';
import { isAnonymousName, getRetentionDeadline } from '../../model/volume/anonymous.js';
import type { AnonymousCalls } from '../../model/volume/calls/anonymous.js';
import type { AnonymousVolume } from '../../proto/gen/swarm/v1/AnonymousVolume.js';
import type { ImageVolumes } from '../../proto/gen/swarm/v1/ImageVolumes.js';
import type { NodeCallHandlers } from '../server/calls.js';
import { withoutDigest } from '../task/images.js';
import { scanContent } from './anonymous-content.js';
import type { RetainedVolumeInfo, VolumeRetainer } from './retained-volumes.js';
import { inspectTaskVolumes, type TaskAnonymousVolume, type TaskContainerVolumes } from './task-volumes.js';
import { measureWrites } from './written.js';

interface AnonymousVolumeScannerOptions {
  engine: Pick<EngineClient, 'get' | 'find'>;
  /** Lists the anonymous volumes that this node retains for some days after their containers are removed. */
  retainer: Pick<VolumeRetainer, 'list'>;
  clock: Clock;
}

export class AnonymousVolumeScanner {
  readonly #options: AnonymousVolumeScannerOptions;

  constructor(options: AnonymousVolumeScannerOptions) {
    this.#options = options;
  }

  /** The RPC handlers that the managers call. */
  readonly calls: NodeCallHandlers<keyof AnonymousCalls> = {
    'anonymous-volumes': async ({ services }) => ({ volumes: await this.#list(services) }),
    'image-volumes': async ({ images }) => {
      const found = await Promise.all(images.map((image) => this.#inspectImage(image)));
      return { images: found.filter((one) => one !== undefined) };
    },
  };

  /**
   * Lists the anonymous volumes of the running tasks of `services`, with their content. Without `services`, lists those
   * of all task containers, and the retained volumes that hold data worth keeping (`isWanted`).
   */
  async #list(services: readonly string[] | undefined): Promise<AnonymousVolume[]> {
    const { engine, retainer, clock } = this.#options;
    const deadline = clock.monotonic() + limits.anonymous_listing_ms;
    const query = { all: !services, filters: { label: [TASK_LABEL] } };
    const listed = await engine.get<(ListedContainer & { Mounts: { Name?: string }[] | null })[]>(
      '/containers/json',
      query,
    );
    const selected = listed
      .filter(({ Mounts }) => Mounts?.some(({ Name = '' }) => isAnonymousName(Name)))
      .filter((container) => services?.includes(findContainerTask(container)?.service ?? '') ?? true);
    const taskVolumeLists = await Promise.all(
      selected.map(async ({ Id }) => {
        const task = await inspectTaskVolumes(engine, Id);
        return task ? this.#describe(task, deadline, services !== undefined) : [];
      }),
    );
    const retained = services
      ? []
      : (await retainer.list()).filter(({ isWanted }) => isWanted).map(describeRetainedVolume);
    return [...new Map([...retained, ...taskVolumeLists.flat()].map((volume) => [volume.name, volume])).values()];
  }

  /** A volume of an earlier task is only listed for its content, since the managers know the rest. */
  #describe(task: TaskContainerVolumes, deadline: Millis, withContent: boolean): Promise<AnonymousVolume[]> {
    const { service, slot, endedAt } = task;
    const kept_until = endedAt === undefined ? '' : formatRfc3339(getRetentionDeadline({ endedAt }));
    const isLate = (): boolean => this.#options.clock.monotonic() > deadline;
    const describe = async (volume: TaskAnonymousVolume): Promise<AnonymousVolume> => {
      const { name, folder, target } = volume;
      const [written, content] = await Promise.all([
        task.anonymous.includes(volume) ? measureWrites(folder, task, isLate) : undefined,
        withContent ? scanContent(volume, task, isLate) : undefined,
      ]);
      const findings = { is_written: written?.isWritten ?? false, written_bytes: written?.bytes ?? 0 };
      return { name, node_id: '', service, slot, target, kept_until, ...findings, ...(content && { content }) };
    };
    return Promise.all([...task.anonymous, ...(withContent ? task.adopted : [])].map(describe));
  }

  /**
   * Returns undefined if the node does not have the image. Falls back to an earlier image with the same tag, which most
   * likely declares the same volumes.
   */
  async #inspectImage(image: string): Promise<ImageVolumes | undefined> {
    for (const name of new Set([image, withoutDigest(image) ?? image])) {
      const path = `/images/${encodeURIComponent(name)}/json`;
      const found = await this.#options.engine.find<{ Config?: unknown }>(path);
      if (found) return { ...summarizeImageConfig(image, found.Config), is_exact: name === image };
    }
    return undefined;
  }
}

function describeRetainedVolume(retained: RetainedVolumeInfo): AnonymousVolume {
  const { name, service, slot, target, writtenBytes: written_bytes } = retained;
  const kept_until = formatRfc3339(getRetentionDeadline(retained));
  return { name, node_id: '', service, slot, target, is_written: true, written_bytes, kept_until };
}
