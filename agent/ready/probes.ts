/** The readiness checks of a real host. Their code is loaded when the first task needs it. */
import { EngineClient } from '../../engine/client.js';
import type { Clock } from '../../lib/clock.js';
import type { Engine } from '../engine/engine.js';
import type { Probe, Probes, Target } from './checker.js';
import { accepts, listeners } from './sockets.js';

export function hostProbes({ addr, unit }: Pick<Engine, 'addr' | 'unit'>, clock: Clock): Probes {
  let client: EngineClient | undefined;
  const load = async (target: Target): Promise<Probe> => {
    if (target.check.path !== '') return (await import('./http-probe.js')).httpProbe(target);
    client ??= new EngineClient(addr, { guard: unit?.guard });
    return (await import('./command-probe.js')).commandProbe({ client, clock }, target);
  };
  const check = (target: Target): Probe => {
    const probe = load(target);
    return async (signal) => (await probe)(signal);
  };
  return { check, accepts, listeners };
}
