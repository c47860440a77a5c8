/**
 * The probes with which a real host checks its containers. The code for readiness checks is loaded when the first task
 * needs it.
 */
import { EngineClient } from '../../engine/client.js';
import type { Clock } from '../../lib/clock.js';
import { keepText, type TextRedactor } from '../../model/variables/redact.js';
import type { Engine } from '../engine/engine.js';
import type { Probe, Probes, Target } from './checker.js';
import { accepts, listeners, listQueuedConnections } from './sockets.js';

export function hostProbes({ addr, unit }: Pick<Engine, 'addr' | 'unit'>, clock: Clock): Probes {
  let client: EngineClient | undefined;
  const load = async (target: Target, redact: TextRedactor): Promise<Probe> => {
    if (target.check.path !== '') return (await import('./http-probe.js')).httpProbe(target, redact);
    client ??= new EngineClient(addr, { guard: unit?.guard });
    return (await import('./command-probe.js')).commandProbe({ client, clock, findRedactor: () => redact }, target);
  };
  const check = (target: Target, redact = keepText): Probe => {
    const probe = load(target, redact);
    return async (signal) => (await probe)(signal);
  };
  return { check, accepts, listeners, listQueuedConnections };
}
