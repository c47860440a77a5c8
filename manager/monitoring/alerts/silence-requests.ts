/**
 * Handles the API requests for silences, which suppress alerts for some time. Each service, stack and node has at most
 * one, and so has the cluster.
 */
import { nanosToMillis, formatRfc3339, type Clock } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { suggestName } from '../../../lib/suggestion.js';
import { listActiveSilences, validateSilence } from '../../../model/health/muting.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { getNodeName } from '../../../model/node/name.js';
import { makeSilence } from '../../../proto/alert-objects.js';
import type { SetSilenceRequest } from '../../../proto/gen/swarm/v1/SetSilenceRequest.js';
import type { Silence } from '../../../proto/types.js';
import type { Store, StoreView } from '../../store/types.js';

type Target = Pick<Silence, 'scope' | 'name'>;

const WHOLE_CLUSTER: Target = { scope: 'cluster', name: '' };
const getSilenceId = ({ scope, name }: Target): string => (scope === 'cluster' ? scope : `${scope}/${name}`);

export class SilenceApi {
  readonly #store: Store;
  readonly #clock: Clock;

  constructor({ store, clock }: { store: Store; clock: Clock }) {
    this.#store = store;
    this.#clock = clock;
  }

  list(): Silence[] {
    return listActiveSilences({ view: this.#store.view, now: this.#clock.now() });
  }

  /** Creates or replaces a silence. An empty `target` means the whole cluster. */
  async set({ target: ref, duration, comment }: SetSilenceRequest, author = ''): Promise<Silence> {
    validateSilence(duration, comment);
    const target =
      ref === '' ? WHOLE_CLUSTER : resolveTarget('service, stack or node', ref, listSilenceTargets(this.#store.view));
    const until = formatRfc3339(this.#clock.now() + nanosToMillis(duration));
    const silence = makeSilence({ id: getSilenceId(target), ...target, until, comment, author });
    await this.#store.update(
      ({ silences }) => {
        const old = silences.get(silence.id);
        if (old) return [{ action: 'update', kind: 'silence', object: { ...silence, version: old.version } }];
        if (silences.size >= limits.silences_max)
          throw swarmError('LIMIT_REACHED', { what: 'the number of silences', limit: limits.silences_max });
        return [{ action: 'create', kind: 'silence', object: silence }];
      },
      { author },
    );
    return this.#store.view.silences.get(silence.id) ?? silence;
  }

  /**
   * Ends a silence early. An empty `ref` means the whole cluster. `ref` is looked up among the silences, since the
   * silenced object may be gone by now.
   */
  async end(ref: string, author = ''): Promise<Silence> {
    const ended = resolveTarget('silence of', ref || getSilenceId(WHOLE_CLUSTER), this.list());
    await this.#store.update(
      ({ silences }) => {
        const object = silences.get(ended.id);
        return object ? [{ action: 'remove', kind: 'silence', object }] : [];
      },
      { author },
    );
    return ended;
  }
}

function listSilenceTargets(view: StoreView): Target[] {
  const specs = [...view.services.values()].map(({ spec }) => spec);
  const toTargets = (scope: Target['scope'], names: string[]): Target[] =>
    [...new Set(names)].map((name) => ({ scope, name }));
  return [
    ...toTargets(
      'service',
      specs.map(({ name }) => name),
    ),
    ...toTargets(
      'stack',
      specs.flatMap(({ labels }) => labels[STACK_LABEL] ?? []),
    ),
    ...toTargets('node', [...view.nodes.values()].map(getNodeName)),
  ];
}

function resolveTarget<T extends Target>(kind: string, ref: string, targets: readonly T[]): T {
  const exact = targets.find((target) => getSilenceId(target) === ref);
  const [match, ...otherMatches] = exact ? [exact] : targets.filter(({ name }) => name === ref);
  if (!match)
    throw swarmError(
      'NOT_FOUND',
      { kind, ref },
      {
        suggestion: suggestName(
          ref,
          targets.map(({ name }) => name),
        ),
      },
    );
  if (otherMatches.length === 0) return match;
  const suggestion = `: write ${[match, ...otherMatches].map(getSilenceId).join(' or ')}`;
  throw swarmError('AMBIGUOUS', { kind: 'name', ref, count: otherMatches.length + 1 }, { suggestion });
}
