/**
 * The probes with which a real host checks its containers. The code for readiness checks is loaded when the first task
 * needs it.
 */
import { EngineClient } from '../../engine/client.js';
import type { Clock } from '../../lib/clock.js';
import { keepText, type TextRedactor } from '../../model/variables/redact.js';
import type { Engine } from '../engine/engine.js';
import type { ReadinessProbe, ContainerProbes, ProbeTarget } from './checker.js';
import { acceptsConnections, listListeners, listQueuedConnections } from './sockets.js';

export function createHostProbes({ addr, unit }: Pick<Engine, 'addr' | 'unit'>, clock: Clock): ContainerProbes {
  let client: EngineClient | undefined;
  const load = async (target: ProbeTarget, redact: TextRedactor): Promise<ReadinessProbe> => {
    if (target.check.path !== '') return (await import('./http-probe.js')).createHttpProbe(target, redact);
    client ??= new EngineClient(addr, { guard: unit?.guard });
    return (await import('./command-probe.js')).createCommandProbe(
      { client, clock, findRedactor: () => redact },
      target,
    );
  };
  const createProbe = (target: ProbeTarget, redact = keepText): ReadinessProbe => {
    const probe = load(target, redact);
    return async (signal) => (await probe)(signal);
  };
  return { createProbe, acceptsConnections, listListeners, listQueuedConnections };
}
