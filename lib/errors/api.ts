import { row } from './row.js';

/** Errors of the Docker API and of the tunnels to nodes. */
export const apiErrors = {
  BODY_UNREADABLE: row('{problem}', 'INVALID_ARGUMENT'),
  BODY_TOO_LARGE: row('the body of a request is limited to {mebibytes} MiB', 'INVALID_ARGUMENT', false, 413),
  REQUEST_UNFIT: row('invalid {field} "{value}" in the request: {expected}', 'INVALID_ARGUMENT'),
  // The message contains no data, since it may be secret.
  BASE64_UNFIT: row(
    'illegal base64 data at input byte {at}: {field} in the request must be base64',
    'INVALID_ARGUMENT',
  ),
  ARCHIVE_UNREADABLE: row('cannot read the archive: {why}', 'INVALID_ARGUMENT'),
  IMAGE_NOT_AS_NAMED: row(
    'the name {image} does not match the content of this image. Send it with "swarm stack deploy --build" (0.10.0 or later)',
    'INVALID_ARGUMENT',
  ),
  LAYER_NOT_AS_NAMED: row('the uploaded layer {layer} has the wrong digest {found}: send it again', 'INVALID_ARGUMENT'),
  LAYER_MISSING: row(
    'the manager does not have the layer {layer} for this stack: send it first',
    'FAILED_PRECONDITION',
  ),
  LAYER_UNCHECKED: row(
    'a layer of {image} is not plain tar or gzip, so its digest cannot be checked. Build on an image without zstd, or let an administrator deploy',
    'PERMISSION_DENIED',
  ),
  LAYERS_NO_ROOM: row("the manager's disk has no room for more layers: send the whole image", 'RESOURCE_EXHAUSTED'),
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
    'the driver {driver} stores the volume {name} outside the folders of the engine: copy the files there yourself, or remove the volume first',
    'FAILED_PRECONDITION',
  ),
  VOLUME_AWAITED: row(
    'the volume {name} cannot be used yet: its node is still copying data to it',
    'FAILED_PRECONDITION',
    true,
  ),
  VOLUME_UNFILLED: row(
    'a copy into the volume {name} did not finish: {why}. The complete data is in the volume {from}. Run "swarm volume cp --replace NODE:{from} NODE:{name}" with the name of this node. To use {name} as it is, run "docker volume rm {mark}" on the node',
    'FAILED_PRECONDITION',
    true,
  ),
  VOLUME_NOT_FILLED: row(
    'cannot copy into the volume {name}: {why}. All of the new data is in the volume {from}',
    'ABORTED',
  ),
  PORT_SILENT: row('nothing answers at port {port} of the container: {why}', 'UNAVAILABLE'),
  NOT_FOR_MANAGERS: row('managers may not call {method} {path} of the Docker API on other nodes', 'PERMISSION_DENIED'),
};
