import type { HostPort } from '../../proto/rpc/address.js';
import type { QueuedConnection } from '../../proto/rpc/tcp-table.js';
import type { ContainerProbes, ProbeTarget } from '../ready/checker.js';
import type { ReadinessProbeResult } from '../ready/readiness.js';

/** Readiness checks that answer what a test says. `hangs`: no answer comes. Undefined: the engine is away. */
export class FakeProbes {
  answer: (target: ProbeTarget) => ReadinessProbeResult | 'hangs' | undefined = () => 'passed';
  accepts: (to: HostPort) => boolean = () => true;
  listeners: (pid: number) => HostPort[] = () => [{ host: '0.0.0.0', port: 80 }];
  queued: QueuedConnection[] = [];
  /** One for each check so far. */
  readonly asked: ProbeTarget[] = [];

  readonly probes: ContainerProbes = {
    acceptsConnections: (to) => Promise.resolve(this.accepts(to)),
    listListeners: (pid) => Promise.resolve(this.listeners(pid)),
    listQueuedConnections: () => Promise.resolve(this.queued),
    createProbe: (target) => async (signal) => {
      this.asked.push(target);
      const answer = this.answer(target);
      if (answer !== 'hangs') return answer;
      await new Promise((resolve) => signal.addEventListener('abort', resolve));
      return { summary: 'no answer', output: '' };
    },
  };
}
