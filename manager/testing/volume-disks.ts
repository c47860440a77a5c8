import { swarmError } from '../../lib/errors.js';
import type { NodeCallRequest } from '../../model/volume/calls/calls.js';
import type { VolumeFinding } from '../../model/volume/calls/survey.js';
import type { CallNode } from '../access/tunnels/node-calls.js';
import { createSurveyFunction } from '../data/volumes/ask-node.js';
import { NodeSurveyor } from '../data/volumes/node-surveyor.js';
import { VolumeApi } from '../data/volumes/requests.js';
import { VolumeSurveyor } from '../data/volumes/surveyor.js';
import type { VolumeStore } from './volumes.js';

/** For tests: what the nodes have under the names of volumes, with both surveyors and the users' requests. */
export class VolumeDisks {
  readonly api: VolumeApi;
  /** How far the clocks of the nodes are ahead. */
  skew = 0;
  /** The nodes that were asked, in order. */
  readonly asked: string[] = [];
  readonly #world: VolumeStore;
  /** By "NODE:VOLUME". */
  readonly #volumes = new Map<string, VolumeFinding>();

  constructor(world: VolumeStore) {
    this.#world = world;
    this.api = new VolumeApi({ ...world.options, callNode: this.#call });
  }

  start(): void {
    const options = { ...this.#world.options, callNode: this.#call as CallNode };
    const surveyNode = createSurveyFunction(options);
    const nodes = new NodeSurveyor({ ...options, ask: surveyNode });
    nodes.start();
    new VolumeSurveyor({ ...options, surveyNode, onSkipped: (nodeId) => nodes.survey(nodeId) }).start();
  }

  get(copy: string): VolumeFinding | undefined {
    return this.#volumes.get(copy);
  }
  /** Makes a new volume with files that were written just now. */
  make(copy: string, finding: Partial<VolumeFinding> = {}): void {
    this.#volumes.set(copy, { shared: false, empty: false, modified: this.#now, mark: '', ...finding });
  }
  write(copy: string): void {
    this.make(copy, { ...this.get(copy), modified: this.#now });
  }
  remove(copy: string): void {
    this.#volumes.delete(copy);
  }

  get #now(): number {
    return this.#world.clock.now() + this.skew;
  }

  readonly #call = async (node: string, call: string, request: object): Promise<object> => {
    await Promise.resolve();
    if (this.#world.view.nodes.get(node)?.status.state !== 'ready') throw swarmError('NODE_AWAY', { node, why: '' });
    if (call === 'volume-survey') return this.#survey(node, request);
    const { name, mark, replaces, notice } = request as NodeCallRequest<'volume-mark'>;
    const copy = `${node}:${name}`;
    const present = this.get(copy);
    if (call === 'volume-remove') this.remove(copy);
    else if (present?.mark !== undefined && present.mark === (replaces ?? present.mark)) {
      present.mark = mark;
      if (notice) present.notice = notice;
      else delete present.notice;
    }
    return { mark: present?.mark, notice: present?.notice };
  };

  #survey(node: string, { names = [], marked }: NodeCallRequest<'volume-survey'>): object {
    this.asked.push(node);
    const found = [...this.#volumes].flatMap(([copy, finding]) => {
      const [host, name = ''] = copy.split(':');
      return host === node && (names.includes(name) || (marked && finding.mark)) ? [[name, { ...finding }]] : [];
    });
    return { found, now: this.#now };
  }
}
