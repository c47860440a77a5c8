import type { HostPort } from '../../proto/rpc/address.js';
import type { QueuedConnection } from '../../proto/rpc/tcp-table.js';
import type { Probes, Target } from '../ready/checker.js';
import type { ProbeResult } from '../ready/readiness.js';

/** Readiness checks that answer what a test says. `hangs`: no answer comes. Undefined: the engine is away. */
export class FakeProbes {
  answer: (target: Target) => ProbeResult | 'hangs' | undefined = () => 'passed';
  accepts: (to: HostPort) => boolean = () => true;
  listeners: () => HostPort[] = () => [{ host: '0.0.0.0', port: 80 }];
  queued: QueuedConnection[] = [];
  /** One for each check so far. */
  readonly asked: Target[] = [];

  readonly probes: Probes = {
    accepts: (to) => Promise.resolve(this.accepts(to)),
    listeners: () => Promise.resolve(this.listeners()),
    listQueuedConnections: () => Promise.resolve(this.queued),
    check: (target) => async (signal) => {
      this.asked.push(target);
      const answer = this.answer(target);
      if (answer !== 'hangs') return answer;
      await new Promise((resolve) => signal.addEventListener('abort', resolve));
      return { how: 'no answer', said: '' };
    },
  };
}
