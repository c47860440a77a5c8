/**
 * Validation rules for the resource usage samples that agents send. Each constant is the rule for one type of the
 * protocol, and `anything` accepts every value. Pure.
 */
import { limits } from '../../../lib/limits.js';
import { anything, fields, id, list, optional, rule } from '../../../proto/check.js';
import type { DiskFill } from '../../../proto/gen/swarm/v1/DiskFill.js';
import type { DiskFiller } from '../../../proto/gen/swarm/v1/DiskFiller.js';
import type { HostSample } from '../../../proto/gen/swarm/v1/HostSample.js';
import type { RequestSample } from '../../../proto/gen/swarm/v1/RequestSample.js';
import type { Sample } from '../../../proto/gen/swarm/v1/Sample.js';
import type { TaskSample } from '../../../proto/gen/swarm/v1/TaskSample.js';
import type { Use } from '../../../proto/gen/swarm/v1/Use.js';

/** Above any size that a kernel reports, and low enough that sums stay finite in 32 bits. */
const amount = rule('a number from 0 to 10^30', (n: number) => n >= 0 && n <= 1e30);
const optionalAmount = optional(amount);
const resourceUseRule = optional(
  fields<Use>({
    cpu: optionalAmount,
    memory: optionalAmount,
    received: optionalAmount,
    sent: optionalAmount,
    read: optionalAmount,
    written: optionalAmount,
  }),
);
const shortName = rule('a short name', (text: string) => text.length <= limits.status_text_bytes_max);
/** One of the things that take the most space on a disk (a disk's `fillers`). */
const diskConsumerRule = fields<DiskFiller>({
  kind: shortName,
  name: shortName,
  service: shortName,
  bytes: amount,
  is_unlimited: anything,
});
const diskRule = optional(
  fields<DiskFill>({ used: amount, total: amount, fillers: list(diskConsumerRule, limits.disk_fillers_max) }),
);

export const usageSampleRules = fields<Sample>({
  age: anything,
  sent_at: anything,
  host: optional(
    fields<HostSample>({
      use: resourceUseRule,
      load: optionalAmount,
      memory_total: optionalAmount,
      engine_disk: diskRule,
      state_disk: diskRule,
    }),
  ),
  tasks: list(fields<TaskSample>({ task_id: id, use: resourceUseRule }), limits.sample_tasks_max),
  requests: list(
    fields<RequestSample>({
      service_id: id,
      canary: anything,
      seconds: amount,
      requests: amount,
      errors: amount,
      latency: optionalAmount,
    }),
    2 * limits.routes_max,
  ),
});
