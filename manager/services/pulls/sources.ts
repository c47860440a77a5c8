/** Brings the image of a service to a node, from its registry or from another node. */
import { buildFor, hostOf } from '../../../engine/images/answers.js';
import type { Millis } from '../../../lib/clock.js';
import { messageOf } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { inTime } from '../../../lib/within.js';
import { PULLS_LEVEL } from '../../../model/features/table.js';
import { pullRecordOf } from '../../../model/image/pulled.js';
import { fitsPlacement } from '../../../model/service/placement.js';
import type { Node, Service, Task, TaskSpec } from '../../../proto/types.js';
import type { CallNode } from '../../access/tunnels/node-calls.js';
import type { LoopOptions } from '../../loops/keyed-loop.js';
import { nodeLevel } from '../../rules/objects/levels.js';
import { pullRecordFor } from '../../rules/tasks/pulled-image.js';
import type { StoreView } from '../../store/kinds.js';
import { isTrusted } from '../images/decide.js';
import type { ImageOnNode, PullEngines } from './engines.js';
import { loginOf } from './recorder.js';

interface Options extends Pick<LoopOptions, 'store' | 'clock' | 'log'> {
  engines: PullEngines;
  callNode: CallNode;
}

/** Each try moves the whole image, and after so many the cause is most likely on the target, such as its disk. */
const FAILED_COPIES_MAX = 3;

/** A version of a service. */
type Version = Pick<Task, 'service_id' | 'spec' | 'run'>;

/** Returns the nodes that answer: first the managers, then those with tasks of the service, then those that fit it. */
export function likelyHolders(view: StoreView, service: Service): Node[] {
  const withTasks = new Set(Array.from(view.tasks.byService(service.id), ({ node_id }) => node_id));
  const rank = (node: Node): number =>
    isTrusted(node) ? 0 : withTasks.has(node.id) ? 1 : fitsPlacement(node, service) ? 2 : 3;
  return [...view.nodes.values()]
    .filter(({ status, description }) => status.state === 'ready' && description?.tunnels)
    .map((node) => ({ node, rank: rank(node) }))
    .sort((a, b) => a.rank - b.rank || (a.node.id < b.node.id ? -1 : 1))
    .slice(0, limits.image_sources_max)
    .map(({ node }) => node);
}

/** The methods log what fails on a node, and throw only when their signal is aborted. */
export class ImageSources {
  readonly #options: Options;

  constructor(options: Options) {
    this.#options = options;
  }

  find(nodeId: string, { container_spec: { image } }: TaskSpec, signal: AbortSignal): Promise<ImageOnNode | undefined> {
    return this.#attempt({ step: 'inspect', image, nodeId, ms: limits.image_inspect_ms, signal }, (limited) =>
      this.#options.engines.find(nodeId, image, limited),
    );
  }

  /** Returns whether the node has the image afterwards. Does nothing for a service without a record. */
  async pullOrCopy(version: Version, nodeId: string, signal: AbortSignal): Promise<boolean> {
    const { store, callNode } = this.#options;
    if (!pullRecordFor(store.view, version)) return false;
    if (await this.find(nodeId, version.spec, signal)) return true;
    const { image } = version.spec.container_spec;
    const request = { image, login: loginOf(version.spec), neverPull: false };
    await this.#attempt({ step: 'pull', image, nodeId, ms: limits.image_copy_ms, signal }, (limited) =>
      callNode(nodeId, 'image-prepare', request, { signal: limited }),
    );
    return this.copy(version, nodeId, signal);
  }

  /** The same without a pull. */
  async copy(version: Version, to: string, signal: AbortSignal): Promise<boolean> {
    const { store, engines } = this.#options;
    const { view } = store;
    const { image } = version.spec.container_spec;
    const [service, target] = [view.services.get(version.run?.service_id ?? version.service_id), view.nodes.get(to)];
    const record = pullRecordOf(service, version.spec);
    // An older node would not look for the copy.
    if (!service || !record || !target || nodeLevel(target) < PULLS_LEVEL) return false;
    if (await this.find(to, version.spec, signal)) return true;
    let failures = 0;
    for (const node of likelyHolders(view, service)) {
      if (node.id === to || (!isTrusted(node) && record.configs.length === 0)) continue;
      const from = await this.find(node.id, version.spec, signal);
      const choice = from && buildFor(from.builds, hostOf(target.description));
      if (!from || !choice || choice.runs === 'perhaps') continue;
      const accepted = isTrusted(node) ? 'any' : record.configs;
      const isCopied = await this.#attempt(
        { step: 'copy', image, nodeId: node.id, ms: limits.image_copy_ms, signal },
        (limited) => engines.copy({ image, from, build: choice.build, accepted, to }, limited).then(() => true),
      );
      if (isCopied) return true;
      if (++failures === FAILED_COPIES_MAX) break;
    }
    return false;
  }

  async #attempt<Result>(
    {
      step,
      image,
      nodeId,
      ms,
      signal,
    }: { step: string; image: string; nodeId: string; ms: Millis; signal: AbortSignal },
    work: (signal: AbortSignal) => Promise<Result>,
  ): Promise<Result | undefined> {
    const { clock, log } = this.#options;
    try {
      return await inTime(clock, { ms, signal }, work);
    } catch (error) {
      signal.throwIfAborted();
      log.info({ image, node: nodeId, reason: messageOf(error) }, `cannot ${step} the image of a service`);
      return undefined;
    }
  }
}
