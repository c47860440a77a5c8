import { portsOf } from '../../../model/network/needs.js';
import { routePortsOf } from '../../../model/route/ports.js';
import { isJob } from '../../../model/service/mode.js';
import { readyProblem, usualPorts } from '../../../model/service/ready-check.js';
import type { ServiceSpec } from '../../../proto/types.js';
import { problem } from './problem.js';

export function checkReady(spec: ServiceSpec): void {
  const { ready, networks } = spec.task_template;
  if (!ready) return;
  const hasNetwork = networks.every(({ target }) => target !== 'none');
  const ports = usualPorts(portsOf(spec), routePortsOf(spec));
  const why = readyProblem(ready, { ports, isJob: isJob(spec), hasNetwork });
  if (why !== undefined) throw problem(`readiness check (x-ready, --ready-…): ${why}`);
}
