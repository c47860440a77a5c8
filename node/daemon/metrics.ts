import type { Manager } from '../../manager/manager.js';
import type { Faults } from '../../agent/faults.js';
import { listenerFault } from '../host-faults.js';
import type { Membership } from '../membership/membership.js';
import type { Exporter } from '../metrics/exporter.js';
import type { MetricsServer } from '../metrics/server.js';
import type { Part } from '../parts.js';
import type { DaemonOptions } from './options.js';

/** Serves Prometheus metrics if `swarmd --metrics` is set. Otherwise the metrics code is not even loaded. */
export function metricsServer(
  { metricsAt: at, version, clock, log }: DaemonOptions,
  membership: Membership,
  faults: Faults,
): Part {
  if (!at) return {};
  let manager: Manager | undefined;
  let running: { exporter: Exporter; server: MetricsServer } | undefined;
  membership.watch({
    onManager: (present) => {
      manager = present;
      running?.exporter.follow(manager?.probe);
    },
  });
  return {
    start: async () => {
      const { Exporter } = await import('../metrics/exporter.js');
      const { MetricsServer } = await import('../metrics/server.js');
      const exporter = new Exporter(() => ({ version, member: membership.member }), clock);
      exporter.follow(manager?.probe);
      const onOutcome = (err: string): void => faults.noteError(listenerFault('--metrics'), err);
      running = { exporter, server: new MetricsServer({ at, text: () => exporter.text(), onOutcome, clock, log }) };
    },
    stop: async () => {
      running?.exporter.close();
      await running?.server.close();
    },
  };
}
