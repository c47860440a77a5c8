/** The services whose lines may have outlasted them. */
import { parseTime, rfc3339 } from '../../../lib/clock.js';
import { retentionOf } from '../../../model/logs/retention.js';
import type { RemovedService } from '../../protocol/logs.js';
import type { Context } from '../context.js';

const REMOVED_MAX = 200;

export async function removedServices({ cluster, call, clock, mirror }: Context): Promise<RemovedService[]> {
  await mirror.loaded(call.signal);
  const { age } = retentionOf((await cluster.getCluster({}, call)).spec.log_retention);
  const removed = new Map<string, RemovedService>();
  const range = { since: rfc3339(clock.now() - age), until: '', limit: REMOVED_MAX, after: '' };
  await cluster.timeline(
    { ...range, follow: false, events: false, only_new: false, subjects: [], types: ['service.removed'] },
    call,
    {
      write({ entries }) {
        for (const { type, service: name, stack, time } of entries)
          if (type === 'service.removed') removed.set(name, { name, stack, at: parseTime(time) });
        return true;
      },
      onDrain: (listener) => listener(),
    },
  );
  for (const { spec } of mirror.state.services.values()) removed.delete(spec.name);
  return [...removed.values()].sort((a, b) => b.at - a.at);
}
