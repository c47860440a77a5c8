import type { Manager } from '../../manager/manager.js';
import type { FaultTracker } from '../../agent/faults.js';
import { createListenerFault } from '../host-faults.js';
import type { HostMembership } from '../membership/membership.js';
import type { MetricsExporter } from '../metrics/exporter.js';
import type { MetricsServer } from '../metrics/server.js';
import type { LifecyclePart } from '../parts.js';
import type { SwarmdOptions } from './options.js';

/**
 * Returns the component of the daemon that serves Prometheus metrics if `swarmd --metrics` is set. Otherwise the
 * metrics code is not even loaded. While this host runs a manager, the exporter also reads that manager's metrics,
 * through `manager.metricsSource`. `membership` is this host's membership in the swarm, and reports when its manager
 * starts or stops. `faults` collects the daemon's problems, which are reported to the managers.
 */
export function createMetricsPart(
  { metricsAt: listenAddress, version, clock, log }: SwarmdOptions,
  membership: HostMembership,
  faults: FaultTracker,
): LifecyclePart {
  if (!listenAddress) return {};
  let manager: Manager | undefined;
  let running: { exporter: MetricsExporter; server: MetricsServer } | undefined;
  membership.watch({
    onManager: (current) => {
      manager = current;
      running?.exporter.setManagerProbe(manager?.metricsSource);
    },
  });
  return {
    start: async () => {
      const { MetricsExporter } = await import('../metrics/exporter.js');
      const { MetricsServer } = await import('../metrics/server.js');
      const exporter = new MetricsExporter(() => ({ version, member: membership.member }), clock);
      exporter.setManagerProbe(manager?.metricsSource);
      /** Gets the error of each attempt to listen, or "" on success. A lasting error raises an alert. */
      const onOutcome = (err: string): void => faults.reportError(createListenerFault('--metrics'), err);
      running = {
        exporter,
        server: new MetricsServer({ at: listenAddress, render: () => exporter.render(), onOutcome, clock, log }),
      };
    },
    stop: async () => {
      running?.exporter.close();
      await running?.server.close();
    },
  };
}
