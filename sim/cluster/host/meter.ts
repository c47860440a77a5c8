import type { FakeEngine } from '../../../agent/testing/fake-engine.js';
import type { UsageMeter } from '../../../agent/usage/meter.js';
import type { Clock } from '../../../lib/clock.js';
import { ROOMY_DISK_BYTES, type Disk } from './disk.js';

export const SERVICE_LABEL = 'com.docker.swarm.service.id';

/** Tasks of some services are always busy, those of others never. So each service reaches a stable scale. */
export const steadyMeter = ({ engine, disk }: { engine: FakeEngine; disk: Disk }, clock: Clock): UsageMeter => ({
  read: () => {
    const at = clock.monotonic();
    const containers = engine.containers.map(({ id, labels }) => {
      const share = (labels[SERVICE_LABEL] ?? '').charCodeAt(0) % 2 === 0 ? 0.9 : 0.1;
      return [id, { at, totals: { cpu: (share * at) / 1000, memory: 2 ** 20 } }] as const;
    });
    const engine_disk =
      disk.size < ROOMY_DISK_BYTES ? { used: 0.86 * ROOMY_DISK_BYTES, total: ROOMY_DISK_BYTES, fillers: [] } : null;
    const host = { use: {}, engine_disk, state_disk: null };
    return Promise.resolve({ host, containers: new Map(containers) });
  },
});
