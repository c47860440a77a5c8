/**
 * Creates the probes with which the agent checks its containers on a real host (tests use fakes). A readiness check
 * with a URL `path` sends an HTTP request; one without runs a command in the container. The code for these checks is
 * loaded when the first task needs it.
 *
 * `unit` is the container engine's service unit in the init system, such as docker.service, if known. `unit.guard`
 * refuses requests to the engine while the engine is stopping or stopped. `redact` removes secret values from a check's
 * output.
 */
import { EngineClient } from '../../engine/client.js';
import type { Clock } from '../../lib/clock.js';
import { keepText, type TextRedactor } from '../../model/variables/redact.js';
import type { Engine } from '../engine/engine.js';
import type { ReadinessProbe, ContainerProbes, ProbeTarget } from './checker.js';
import { acceptsConnections, listListeners, listQueuedConnections } from './sockets.js';

export function createHostProbes({ addr, unit }: Pick<Engine, 'addr' | 'unit'>, clock: Clock): ContainerProbes {
  let client: EngineClient | undefined;
  const loadProbe = async (target: ProbeTarget, redact: TextRedactor): Promise<ReadinessProbe> => {
    if (target.check.path !== '') return (await import('./http-probe.js')).createHttpProbe(target, redact);
    client ??= new EngineClient(addr, { guard: unit?.guard });
    return (await import('./command-probe.js')).createCommandProbe(
      { client, clock, findRedactor: () => redact },
      target,
    );
  };
  const createProbe = (target: ProbeTarget, redact = keepText): ReadinessProbe => {
    const probe = loadProbe(target, redact);
    return async (signal) => (await probe)(signal);
  };
  return { createProbe, acceptsConnections, listListeners, listQueuedConnections };
}
