import { row, type Row } from './error-row.js';
import { cliErrors } from './error-table-cli.js';

/**
 * Every error that a caller may get, grouped by the folder that throws it. `npm run errors-doc` writes docs/errors.md
 * from it.
 */
export const errorTable = {
  // all folders
  INTERNAL: row('internal error: {detail}', 'INTERNAL'),
  LIMIT_REACHED: row('{what} is limited to {limit}', 'RESOURCE_EXHAUSTED', true),
  CANCELLED: row('cancelled: {why}', 'CANCELLED'),
  // proto/rpc
  UNREACHABLE: row('cannot reach {addr}: {detail}', 'UNAVAILABLE', true),
  ADDRESS_IN_USE: row('cannot listen on {addr}: {detail}', 'FAILED_PRECONDITION'),
  METHOD_REFUSED: row('{method} {detail}', 'PERMISSION_DENIED'),
  UNIMPLEMENTED: row('{addr} does not support {method}: it probably runs another version of swarmd', 'UNIMPLEMENTED'),
  // proto/template.ts
  INVALID_TEMPLATE: row('expanding {what} failed: template:{place}: {detail}', 'INVALID_ARGUMENT'),
  // raft and the store
  RAFT_STOPPED: row('this manager is stopping', 'UNAVAILABLE', true),
  RAFT_NOT_LEADER: row('this manager is not the leader{hint}', 'UNAVAILABLE', true),
  RAFT_ENTRY_TOO_LARGE: row(
    'the change is too large: it has {bytes} bytes, and the limit is {limit}',
    'RESOURCE_EXHAUSTED',
  ),
  RAFT_OUTCOME_UNKNOWN: row(
    'the managers did not confirm the change in time: it may or may not have been made. Check before you repeat it',
    'ABORTED',
  ),
  RAFT_DISK_FULL: row(
    'the disk of the manager is full: the change may or may not have been made. Free up space for {dir}',
    'ABORTED',
  ),
  RAFT_NO_QUORUM: row('no leader after {seconds} s: a majority of the managers must be reachable', 'UNAVAILABLE', true),
  RAFT_COMMAND_UNKNOWN: row(
    'the leader of the managers does not support this change: it probably runs an older version. Upgrade all managers, and try again',
    'FAILED_PRECONDITION',
  ),
  RAFT_MEMBERS_BUSY: row('managers cannot be added or removed now: {why}. Try again in a moment', 'ABORTED', true),
  RAFT_NO_SUCH_MEMBER: row('node {id} is not a manager, or is still becoming one', 'NOT_FOUND'),
  RAFT_TRANSFERRING: row('the managers are handing the leadership to {to}', 'UNAVAILABLE', true),
  RAFT_TRANSFER_FAILED: row('manager {to} did not become leader in time', 'UNAVAILABLE', true),
  QUORUM_LOST: row(
    'The swarm does not have a leader: {answering} of {total} managers answer and {needed} are needed; missing: {missing}. If commands work on another manager, check the network of this one. Otherwise start the missing managers{unlock}, or wait if their hosts are busy. If they are lost for good, run "swarm init --force-new-cluster" on a remaining manager.',
    'UNAVAILABLE',
    true,
  ),
  RAFT_LAST_MEMBER: row('{id} is the last manager and cannot be removed', 'FAILED_PRECONDITION'),
  RAFT_GROUP_EXISTS: row(
    'cannot create a cluster: {dir} already contains the raft log of another cluster',
    'FAILED_PRECONDITION',
  ),
  RAFT_LOG_OLD: row(
    'the raft log of this manager has lost entries: it ends at entry {last}, but this manager had confirmed entry {confirmed}. Somebody has probably restored an old copy of the state folder or of the whole machine. When a majority of the managers answers, this one copies the state from the leader',
    'FAILED_PRECONDITION',
  ),
  RAFT_GROUP_MISSING: row('{dir} has no raft log', 'FAILED_PRECONDITION'),
  RAFT_FOREIGN: row('the raft log in {dir} belongs to node {owner}, not to {id}', 'FAILED_PRECONDITION'),
  RAFT_OTHER_GROUP: row(
    'node {from} was a manager before the cluster was rebuilt, and is no longer one',
    'PERMISSION_DENIED',
  ),
  RAFT_MISDIRECTED: row('a message for node {to} reached node {id}', 'FAILED_PRECONDITION', true),
  RAFT_FORGED: row('a message claims to be from node {from}, but its certificate is that of {id}', 'PERMISSION_DENIED'),
  RAFT_MALFORMED: row('node {from} sent an invalid message: {detail}', 'INVALID_ARGUMENT'),
  RAFT_STORAGE_IN_USE: row(
    'another process uses the raft log in {dir}. If a second swarmd runs on this host, stop it',
    'FAILED_PRECONDITION',
    true,
  ),
  RAFT_STORAGE_FORMAT: row(
    'the raft log in {dir} has format {found}, but this version reads {known}: install a newer version',
    'FAILED_PRECONDITION',
  ),
  RAFT_STORAGE_KEY: row('the key for the raft log in {dir} is missing: {detail}', 'FAILED_PRECONDITION'),
  RAFT_STORAGE_CORRUPT: row('the raft log in {dir} is damaged: {detail}', 'INTERNAL'),
  RAFT_STORAGE_UNUSABLE: row('the raft log in {dir} cannot be opened: {detail}', 'FAILED_PRECONDITION', true),
  OUT_OF_DATE: row(
    'update out of sequence: {kind} {id} was changed in the meantime. It is at version {stored}, and your change is based on version {expected}',
    'ABORTED',
    true,
  ),
  // manager/control
  NOT_FOUND: row('{kind} {ref} not found', 'NOT_FOUND'),
  // Clients of the Docker API would interpret a 404 as a missing service.
  NETWORK_UNKNOWN: row('network {ref} not found', 'NOT_FOUND', false, 500),
  // Scripts compare the first words, which are Docker's.
  NETWORK_GOING: row(
    'network with name {name} already exists: it was removed, and disappears when its last tasks have ended ({tasks})',
    'ALREADY_EXISTS',
    true,
  ),
  NETWORK_HELD: row(
    'network with name {name} already exists: it was removed, but a lost node may still run tasks in it ({tasks}). Start the node, or remove it with "swarm node rm {nodes}", and try again',
    'ALREADY_EXISTS',
  ),
  NO_TASKS: row('service {name} has no tasks: {why}', 'NOT_FOUND'),
  AMBIGUOUS: row('{kind} {ref} is ambiguous ({count} matches found)', 'INVALID_ARGUMENT'),
  NAME_CONFLICT: row('name conflicts with an existing object: {kind} {name} already exists', 'ALREADY_EXISTS'),
  IN_USE: row("{kind} '{name}' is in use by the following {users}", 'INVALID_ARGUMENT'),
  INGRESS_EXISTS: row('ingress network ({id}) is already present', 'ALREADY_EXISTS'),
  INGRESS_MISSING: row('service needs ingress network, but no ingress network is present', 'FAILED_PRECONDITION'),
  INGRESS_IN_USE: row(
    'ingress network cannot be removed because service {service} depends on it',
    'FAILED_PRECONDITION',
  ),
  PORT_IN_USE: row("port '{port}' is already in use by service '{name}' ({id}) as {how}", 'INVALID_ARGUMENT'),
  PORT_RESERVED: row(
    "port '{port}' cannot be published in ingress mode: the cluster uses it for {use}",
    'INVALID_ARGUMENT',
  ),
  LABELS_ONLY: row(
    'only updates to Labels are allowed: the {part} of {kind} {name} cannot be changed',
    'INVALID_ARGUMENT',
  ),
  INVALID_SPEC: row('{problem}', 'INVALID_ARGUMENT'),
  INVALID_FIELD: row('invalid {field} "{value}": {expected}', 'INVALID_ARGUMENT'),
  MISSING_FIELD: row('{field} must be given: {expected}', 'INVALID_ARGUMENT'),
  INVALID_FILTER: row("invalid filter '{filter}': use one of {known}", 'INVALID_ARGUMENT'),
  INVALID_FILTER_VALUE: row("Invalid {key} filter: '{value}'", 'INVALID_ARGUMENT'),
  NO_PREVIOUS_SPEC: row('service {name} does not have a previous spec', 'FAILED_PRECONDITION'),
  MODE_CHANGE: row('service mode change is not allowed: service {name} is {mode}', 'INVALID_ARGUMENT', false, 501),
  NOT_REPLICATED: row('{name}: rebalance can only be used with replicated mode', 'INVALID_ARGUMENT'),
  NODE_NOT_DOWN: row("node {id} is not down and can't be removed", 'FAILED_PRECONDITION'),
  NODE_IS_MANAGER: row(
    'node {id} is a cluster manager and is a member of the raft cluster. It must be demoted to worker before removal',
    'FAILED_PRECONDITION',
  ),
  QUORUM_AT_RISK: row(
    '{unreachable} of {total} managers are unreachable. Without {id}, {left} would answer and {needed} are needed, so the swarm would have no leader. {remedy}',
    'FAILED_PRECONDITION',
  ),
  MANAGER_LAST: row('attempting to {what} the last manager of the swarm: this is not possible', 'FAILED_PRECONDITION'),
  WATCH_RENEWED: row('the stream of changes was interrupted: {why}. Open it again', 'UNAVAILABLE', true),
  LOG_REMOVED: row(
    'reading logs failed: somebody has removed its container, and its log with it',
    'FAILED_PRECONDITION',
  ),
  // manager/members
  MANAGER_UNREACHABLE: row(
    'the managers cannot reach this host at {addr}: {detail}. If the address is right, check the firewalls. If it is wrong, join with "--advertise-addr" and "--listen-addr"',
    'FAILED_PRECONDITION',
  ),
  MANAGER_EXPELLED: row(
    'node {id} is no longer a manager, and its copy of the state of the swarm is out of date',
    'FAILED_PRECONDITION',
  ),
  NO_UNLOCK_KEY: row('no unlock key is set', 'FAILED_PRECONDITION'),
  AUTOLOCK_OFF: row('cannot rotate because autolock is not turned on', 'FAILED_PRECONDITION'),
  // manager/ca and proto/rpc: who may do what
  TOKEN_INVALID: row('A valid join token is necessary to join this cluster', 'PERMISSION_DENIED'),
  TOKEN_FORMAT: row(
    'invalid join token of {length} characters: expected SWMTKN-1-<digest>-<secret>, 85 characters in all',
    'INVALID_ARGUMENT',
  ),
  CA_MISMATCH: row(
    'remote CA does not match fingerprint. Expected: {expected}, got: {got}. The token is from another swarm, or from before a rotation: run "swarm join-token worker" (or "manager") on a manager to get a valid one',
    'UNAUTHENTICATED',
  ),
  ROOT_INVALID: row('this certificate cannot be the root of a swarm: {detail}', 'INVALID_ARGUMENT'),
  EXTERNAL_CA: row('the external CA at {url} did not issue a certificate: {detail}', 'UNAVAILABLE', true),
  ROTATION_TOO_EARLY: row(
    'cannot rotate the root CA: these managers run a swarmd that is too old, or have not reported yet: {managers}. Upgrade and start swarmd there, or remove the nodes',
    'FAILED_PRECONDITION',
  ),
  CSR_INVALID: row('invalid certificate request: {detail}', 'INVALID_ARGUMENT'),
  CERTIFICATE_MISSING: row('{method} needs a certificate of this cluster', 'UNAUTHENTICATED'),
  CERTIFICATE_REFUSED: row('the certificate was refused: {detail}', 'UNAUTHENTICATED'),
  CERTIFICATE_EXPIRED: row(
    "this node's certificate expired at {at}. Check the clock. If it is right, leave the swarm and join again.",
    'FAILED_PRECONDITION',
  ),
  ROLE_REFUSED: row('{method} is for {needed_role} nodes, and node {id} is a {role}', 'PERMISSION_DENIED'),
  NODE_REMOVED: row(
    'node {id} was removed from the cluster: run "swarm leave" on it before it joins again',
    'PERMISSION_DENIED',
  ),
  // manager/dispatcher
  SESSION_REPLACED: row('node {id} has opened a newer connection to the managers', 'ABORTED', true),
  NODE_COPIED: row(
    'this machine is a copy of node {id}, which runs at {addr}. The tasks on this machine were stopped. Run "swarm leave" here, then "swarm join"',
    'FAILED_PRECONDITION',
    true,
  ),
  SESSION_RENEWED: row('the connection of this node to the managers must be opened again: {why}', 'UNAVAILABLE', true),
  // node/
  NOT_IN_SWARM: row('This node is not part of a swarm', 'FAILED_PRECONDITION', false, 503),
  ALREADY_IN_SWARM: row(
    'This node is already part of a swarm. Use "swarm leave" to leave this swarm and join another one.',
    'FAILED_PRECONDITION',
    false,
    503,
  ),
  NOT_A_MANAGER: row(
    "This node is not a swarm manager. Worker nodes can't be used to view or modify cluster state. Please run this command on a manager node or promote the current node to a manager.",
    'FAILED_PRECONDITION',
    false,
    503,
  ),
  NO_MANAGER: row(
    'This node is not a swarm manager. Use "swarm init" or "swarm join" to connect this node to swarm and try again.',
    'FAILED_PRECONDITION',
    false,
    503,
  ),
  JOIN_PENDING: row(
    'Timeout was reached before node joined. The attempt to join the swarm will continue in the background. Use the "swarm info" command to see the current swarm status of your node; the log of swarmd shows the reason.',
    'DEADLINE_EXCEEDED',
  ),
  MEMBERSHIP_BUSY: row(
    '"swarm {what}" is still running on this host: try again when it has ended',
    'FAILED_PRECONDITION',
    true,
  ),
  STATE_DAMAGED: row('{path} cannot be read: {detail}', 'INTERNAL'),
  NODE_DAMAGED: row(
    'This host is a node of a swarm, but cannot go on as one: {why}. Its containers keep running. If you have a copy of the file, put it back and restart swarmd. {advice}',
    'FAILED_PRECONDITION',
    false,
    503,
  ),
  LOG_MISSING: row('the raft log of this manager is missing or empty', 'FAILED_PRECONDITION'),
  LOG_DAMAGED: row('{why}. {advice}', 'FAILED_PRECONDITION'),
  STATE_FORMAT: row(
    '{path} has format {found}, but this version reads format {known}: install the version that wrote it, or a later one',
    'FAILED_PRECONDITION',
    false,
    503,
  ),
  STATE_IN_USE: row(
    '{dir} already holds the state of a node. To start that node, run "swarm restart-daemon"',
    'FAILED_PRECONDITION',
  ),
  ADDRESS_UNCLEAR: row(
    'could not choose an IP address to advertise since this system has {detail}; specify one with --advertise-addr',
    'INVALID_ARGUMENT',
  ),
  ADVERTISE_MISSING: row(
    'the managers have no address for this node: {detail}. Leave the swarm and join again with --advertise-addr',
    'FAILED_PRECONDITION',
  ),
  ROLE_UNSETTLED: row(
    'this node still uses its {old_role} certificate and is waiting for a {new_role} certificate',
    'UNAVAILABLE',
    true,
  ),
  MANAGER_DOWN: row('The manager on this node is not running: {why}', 'UNAVAILABLE', true),
  DISK_FULL: row(
    'the disk is full: free up {megabytes} MB for {folder}, and the manager continues',
    'RESOURCE_EXHAUSTED',
    true,
  ),
  MANAGER_PENDING: row(
    'This node has joined the swarm, but is not a manager yet: {why}. It keeps trying: "swarm info" shows its state.',
    'DEADLINE_EXCEEDED',
  ),
  LEAVE_AS_MANAGER: row(
    'You are attempting to leave the swarm on a node that is participating as a manager. {outlook} Run "swarm node demote {id}" first, or use `--force` to leave anyway.',
    'FAILED_PRECONDITION',
    false,
    503,
  ),
  LAST_MANAGER: row(
    'You are attempting to leave the swarm on a node that is participating as a manager. Removing the last manager erases all current state of the swarm. Use `--force` to ignore this message.',
    'FAILED_PRECONDITION',
    false,
    503,
  ),
  SWARM_LOCKED: row(
    'Swarm is encrypted and needs to be unlocked before it can be used. Please use "swarm unlock" to unlock it.',
    'FAILED_PRECONDITION',
    false,
    503,
  ),
  SWARM_NOT_LOCKED: row('swarm is not locked', 'FAILED_PRECONDITION', false, 409),
  UNLOCK_KEY_WRONG: row('swarm could not be unlocked: invalid key provided', 'PERMISSION_DENIED'),
  UNLOCK_KEY_FORMAT: row(
    'invalid unlock key: expected SWMKEY-1-<43 characters>, as "swarm unlock-key" shows it',
    'INVALID_ARGUMENT',
  ),
  RECOVERY_NO_STATE: row(
    'this host has no manager state. Run "swarm init --force-new-cluster" on a remaining manager, or "swarm restore FILE" to use a backup. For a new swarm, run "swarm init".',
    'FAILED_PRECONDITION',
  ),
  RECOVERY_ON_WORKER: row(
    'This node is a worker and has no state of the swarm. Run "swarm init --force-new-cluster" on a remaining manager, or "swarm restore FILE" on a host that is not in a swarm.',
    'FAILED_PRECONDITION',
  ),
  BACKUP_FOREIGN: row('{path} is not a backup of a swarm: {detail}', 'INVALID_ARGUMENT'),
  BACKUP_FORMAT: row(
    '{path} has backup format {found}, but this version reads format {known}: restore it with the version that made it, or a later one',
    'INVALID_ARGUMENT',
  ),
  BACKUP_DAMAGED: row(
    '{path} is damaged or incomplete: its digest is sha256:{found}, expected sha256:{expected}. Nothing was changed.',
    'INVALID_ARGUMENT',
  ),
  BACKUP_SEALED: row(
    '{path} is sealed. To restore it, you need the unlock key that was valid when it was made: type the key when asked, or pass it on standard input.',
    'INVALID_ARGUMENT',
  ),
  BACKUP_KEY_WRONG: row(
    'this unlock key does not open {path}: give the key that was valid when the backup was made',
    'PERMISSION_DENIED',
  ),
  // agent
  OUT_OF_SEQUENCE: row('task updates from the managers arrived out of order: {got} after {last}', 'ABORTED', true),
  DEPENDENCY_MISSING: row('this node did not get {what} from the managers', 'FAILED_PRECONDITION'),
  SECRETS_UNAVAILABLE: row('this node cannot keep secrets and configs in memory: {detail}', 'FAILED_PRECONDITION'),
  // agent/network
  NETWORK_MISSING: row('this node does not know network {id} yet', 'FAILED_PRECONDITION', true),
  NETWORK_UNUSABLE: row('this node cannot create network {name}: {detail}', 'FAILED_PRECONDITION'),
  NETWORK_HIDDEN: row(
    'Docker Engine stopped while it created this network. Now it refuses the network, though it does not list it. To clear this, stop the engine, delete {file}, and start the engine. This also deletes the networks that you made with "docker network create"',
    'FAILED_PRECONDITION',
  ),
  NETWORK_NOT_READY: row('network {name} is not ready on this node: {detail}', 'UNAVAILABLE', true),
  COMMAND_FAILED: row('{command} failed: {detail}', 'INTERNAL', true),
  WORD_REFUSED: row('"{word}" contains characters that are not allowed in network settings', 'INVALID_ARGUMENT'),
  // agent/engine
  ENGINE_UNREACHABLE: row('cannot reach the container engine at {addr}: {detail}', 'UNAVAILABLE', true),
  IMAGE_NOT_FOUND: row('No such image: {image}: {detail}', 'NOT_FOUND'),
  ENGINE_REFUSED: row('{action}: {detail}', 'FAILED_PRECONDITION'),
  // The engine's own text comes first, because people search for it, and tables show only the beginning.
  BIND_SOURCE_MISSING: row(
    'bind source path does not exist: {path}. Create it on each node that may run the service. If an empty folder will do, let Swarm create it: in the stack file, use the long form of the mount, with "create_host_path: true" under "bind". With --mount, add bind-create-src',
    'FAILED_PRECONDITION',
  ),
  NOT_ALLOWED: row('this node does not allow {what}: its swarmd runs without --allow {what}', 'FAILED_PRECONDITION'),
  ENGINE_TOO_OLD: row(
    '{field} needs an engine with API {since} or later, but this node has {version} (API {api})',
    'FAILED_PRECONDITION',
  ),
  ADDRESS_STILL_USED: row(
    "{action}: the container's IP address is still used by another container on this node",
    'FAILED_PRECONDITION',
    true,
  ),
  NAME_STILL_USED: row(
    '{action}: the container engine has not finished an earlier request for this container',
    'FAILED_PRECONDITION',
    true,
  ),
  CONTAINER_NOT_FOUND: row('No such container: {id}', 'NOT_FOUND'),
  // api
  BODY_UNREADABLE: row('{problem}', 'INVALID_ARGUMENT'),
  BODY_TOO_LARGE: row('the body of a request is limited to {mebibytes} MiB', 'INVALID_ARGUMENT', false, 413),
  REQUEST_UNFIT: row('invalid {field} "{value}" in the request: {expected}', 'INVALID_ARGUMENT'),
  // The message contains no data, since it may be secret.
  BASE64_UNFIT: row(
    'illegal base64 data at input byte {at}: {field} in the request must be base64',
    'INVALID_ARGUMENT',
  ),
  ARCHIVE_UNREADABLE: row('cannot read the archive: {why}', 'INVALID_ARGUMENT'),
  VERSION_REFUSED: row('client version {asked} is too {how}', 'INVALID_ARGUMENT'),
  WEB_PAGE_REFUSED: row(
    'web pages of other sites cannot use this API: the request comes from {origin}',
    'PERMISSION_DENIED',
  ),
  READ_ONLY: row('this socket is read-only: {method} {path} is refused', 'PERMISSION_DENIED'),
  NOT_ATTACHABLE: row(
    'Could not attach to network {name}: rpc error: code = PermissionDenied desc = network {name} not manually attachable',
    'PERMISSION_DENIED',
  ),
  NETWORK_NOT_FOUND: row(
    'Could not attach to network {name}: rpc error: code = NotFound desc = network {name} not found',
    'NOT_FOUND',
  ),
  PORT_OF_SERVICE: row(
    'Bind for {address}:{port} failed: port is already allocated: a service publishes it on every node, see "swarm service ls"',
    'FAILED_PRECONDITION',
    false,
    500,
  ),
  NODE_AWAY: row('cannot reach node {node}: {why}', 'UNAVAILABLE', true),
  CONTAINER_CLOSED: row('access to the container of {task} is not allowed: {why}', 'PERMISSION_DENIED'),
  CLUSTER_VOLUME: row(
    'swarm-ts does not support cluster volumes. Use a volume whose driver reaches the same data from every node',
    'UNIMPLEMENTED',
  ),
  VOLUME_CLOSED: row('access to the volume {name} is not allowed: {why}', 'PERMISSION_DENIED'),
  VOLUME_ELSEWHERE: row(
    'the data of the volume {name} is not in a folder of the engine ({where}): put the files there yourself, or remove the volume first',
    'FAILED_PRECONDITION',
  ),
  VOLUME_AWAITED: row(
    'the volume {name} cannot be used yet: its node is still copying data to it',
    'FAILED_PRECONDITION',
    true,
  ),
  VOLUME_UNFILLED: row(
    'the volume {name} lacks the data that was copied to it: {why}. All of that data is in the volume {from}. Run "swarm volume cp --replace NODE:{from} NODE:{name}" with the name of this node. To use {name} as it is, run "docker volume rm {mark}" on the node',
    'FAILED_PRECONDITION',
    true,
  ),
  VOLUME_NOT_FILLED: row(
    'cannot fill the volume {name}: {why}. All of the new data is in the volume {from}',
    'ABORTED',
  ),
  PORT_SILENT: row('nothing answers at port {port} of the container: {why}', 'UNAVAILABLE'),
  NOT_FOR_MANAGERS: row('managers may not call {method} {path} of the Docker API on other nodes', 'PERMISSION_DENIED'),
  ...cliErrors,
} satisfies Record<string, Row>;
