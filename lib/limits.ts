import { assert } from './assert.js';
import { access } from './limits/access.js';
import { api } from './limits/api.js';
import { backupRuns } from './limits/backup-runs.js';
import { backupSets } from './limits/backup-sets.js';
import { ca } from './limits/ca.js';
import { channels } from './limits/channels.js';
import { dns } from './limits/dns.js';
import { files } from './limits/files.js';
import { host } from './limits/host.js';
import { hostPaths } from './limits/host-paths.js';
import { images } from './limits/images.js';
import { incidents } from './limits/incidents.js';
import { logs } from './limits/logs.js';
import { moves } from './limits/moves.js';
import { names } from './limits/names.js';
import { network } from './limits/network.js';
import { orchestration } from './limits/orchestration.js';
import { raft } from './limits/raft.js';
import { page } from './limits/page.js';
import { projectFiles } from './limits/project-files.js';
import { releases } from './limits/releases.js';
import { restic } from './limits/restic.js';
import { routes } from './limits/routes.js';
import { rpc } from './limits/rpc.js';
import { sessions } from './limits/sessions.js';
import { specs } from './limits/specs.js';
import { timeline } from './limits/timeline.js';
import { usage } from './limits/usage.js';
import { volumes } from './limits/volumes.js';
import { merged } from './merged.js';

/**
 * The limits and timeouts of the system. The files in limits/ give the reason for each. Reaching a limit is an error
 * (LIMIT_REACHED), never silent growth.
 */
export const limits = merged(
  access,
  api,
  backupRuns,
  backupSets,
  ca,
  channels,
  dns,
  files,
  host,
  hostPaths,
  images,
  incidents,
  logs,
  moves,
  names,
  network,
  orchestration,
  raft,
  releases,
  page,
  projectFiles,
  restic,
  routes,
  rpc,
  sessions,
  specs,
  timeline,
  usage,
  volumes,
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
assert(limits.log_published_line_bytes_max < limits.log_batch_bytes_max, 'a line fits into a publication');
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
