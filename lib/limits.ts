import { assert } from './assert.js';
import { accessLimits } from './limits/access.js';
import { apiLimits } from './limits/api.js';
import { backupRunLimits } from './limits/backup-runs.js';
import { backupSetLimits } from './limits/backup-sets.js';
import { caLimits } from './limits/ca.js';
import { channelLimits } from './limits/channels.js';
import { dnsLimits } from './limits/dns.js';
import { fileLimits } from './limits/files.js';
import { followLimits } from './limits/follow.js';
import { hostLimits } from './limits/host.js';
import { hostPathLimits } from './limits/host-paths.js';
import { imageLimits } from './limits/images.js';
import { incidentLimits } from './limits/incidents.js';
import { logLimits } from './limits/logs.js';
import { moveLimits } from './limits/moves.js';
import { nameServerLimits } from './limits/names.js';
import { networkLimits } from './limits/network.js';
import { orchestrationLimits } from './limits/orchestration.js';
import { raftLimits } from './limits/raft.js';
import { webUiLimits } from './limits/web-ui.js';
import { projectFileLimits } from './limits/project-files.js';
import { releaseLimits } from './limits/releases.js';
import { resticLimits } from './limits/restic.js';
import { routeLimits } from './limits/routes.js';
import { rpcLimits } from './limits/rpc.js';
import { sessionLimits } from './limits/sessions.js';
import { specLimits } from './limits/specs.js';
import { timelineLimits } from './limits/timeline.js';
import { usageLimits } from './limits/usage.js';
import { volumeLimits } from './limits/volumes.js';
import { mergeTables } from './merge-tables.js';

/**
 * The limits and timeouts of the system. Each file in limits/ has the limits of one topic, and gives the reason for
 * each. Reaching a limit is an error (LIMIT_REACHED), never silent growth. The assertions below check that the limits
 * are consistent with each other. In their names, a "stranger" is a caller without a valid certificate, and a log
 * "publication" is a batch of log lines that an agent sends.
 */
export const limits = mergeTables(
  accessLimits,
  apiLimits,
  backupRunLimits,
  backupSetLimits,
  caLimits,
  channelLimits,
  dnsLimits,
  fileLimits,
  followLimits,
  hostLimits,
  hostPathLimits,
  imageLimits,
  incidentLimits,
  logLimits,
  moveLimits,
  nameServerLimits,
  networkLimits,
  orchestrationLimits,
  raftLimits,
  releaseLimits,
  webUiLimits,
  projectFileLimits,
  resticLimits,
  routeLimits,
  rpcLimits,
  sessionLimits,
  specLimits,
  timelineLimits,
  usageLimits,
  volumeLimits,
);

assert(limits.raft_entry_bytes_max < limits.message_bytes_max, 'a raft entry fits into one message');
assert(limits.raft_entry_bytes_max < limits.raft_uncommitted_bytes_max, 'at least one entry may be in flight');
assert(limits.raft_inflight_bytes_max < limits.raft_queue_bytes_max, 'what raft has under way to a member finds room');
assert(
  limits.raft_batch_bytes_max + limits.raft_append_bytes_max + limits.raft_entry_bytes_max < limits.message_bytes_max,
  'a batch, which may end with the largest append, fits into one message',
);
assert(3 * limits.stack_revision_bytes_max + 64 * 1024 < limits.raft_entry_bytes_max, 'a deploy can be stored');
assert(2 * limits.service_spec_bytes_max + 64 * 1024 < limits.raft_entry_bytes_max, 'a service can be updated');
assert(
  limits.config_bytes_max + limits.labels_bytes_max < limits.raft_entry_bytes_max,
  'the largest config fits into one raft entry',
);
assert(
  limits.assignments_bytes_max + limits.raft_entry_bytes_max < limits.message_bytes_max,
  'assignments, be it the largest object, fit into one message',
);
assert(
  2 * limits.status_batch_max * limits.status_text_bytes_max < limits.message_bytes_max / 2,
  'a report of an agent fits into one message',
);
assert(limits.backup_chunk_bytes < limits.message_bytes_max, 'a piece of a backup fits into one message');
assert(
  limits.handshakes_max + limits.strangers_max < limits.connections_max / 10,
  'strangers take no noticeable part of the connections',
);
assert(
  limits.csr_bytes_max < limits.stranger_message_bytes_max,
  'a certificate request fits into a stranger’s message',
);
assert(limits.sessions_max * 3 <= limits.connections_max, 'every session of a full cluster gets its connections');
