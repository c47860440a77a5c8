import { defineError } from './row.js';

/**
 * Errors of the Docker API that swarm-ts serves, and of the tunnels through which a manager reaches the containers,
 * images and volumes of other nodes. Each error has a message template and a gRPC status. In the codes, UNFIT means
 * invalid.
 */
export const apiErrors = {
  BODY_UNREADABLE: defineError('{problem}', 'INVALID_ARGUMENT'),
  BODY_TOO_LARGE: defineError('the body of a request is limited to {mebibytes} MiB', 'INVALID_ARGUMENT', {
    httpStatus: 413,
  }),
  REQUEST_UNFIT: defineError('invalid {field} "{value}" in the request: {expected}', 'INVALID_ARGUMENT'),
  // The message does not quote the invalid value, since it may be secret.
  BASE64_UNFIT: defineError(
    'illegal base64 data at input byte {at}: {field} in the request must be base64',
    'INVALID_ARGUMENT',
  ),
  ARCHIVE_UNREADABLE: defineError('cannot read the archive: {why}', 'INVALID_ARGUMENT'),
  IMAGE_NOT_AS_NAMED: defineError(
    'the name {image} does not match the content of this image. Send it with "swarm stack deploy --build" ',
    'INVALID_ARGUMENT',
  ),
  LAYER_NOT_AS_NAMED: defineError(
    'the uploaded layer {layer} has the wrong digest {found}: send it again',
    'INVALID_ARGUMENT',
  ),
  LAYER_MISSING: defineError(
    'the manager does not have the layer {layer} for this stack: send it first',
    'FAILED_PRECONDITION',
  ),
  LAYER_UNCHECKED: defineError(
    'a layer of {image} is not plain tar or gzip, so its digest cannot be checked. Build on an image without zstd, or let an administrator deploy',
    'PERMISSION_DENIED',
  ),
  LAYERS_NO_ROOM: defineError(
    "the manager's disk has no room for more layers: send the whole image",
    'RESOURCE_EXHAUSTED',
  ),
  VERSION_REFUSED: defineError('client version {asked} is too {how}', 'INVALID_ARGUMENT'),
  WEB_PAGE_REFUSED: defineError(
    'web pages of other sites cannot use this API: the request comes from {origin}',
    'PERMISSION_DENIED',
  ),
  READ_ONLY: defineError('this socket is read-only: {method} {path} is refused', 'PERMISSION_DENIED'),
  NOT_ATTACHABLE: defineError(
    'Could not attach to network {name}: rpc error: code = PermissionDenied desc = network {name} not manually attachable',
    'PERMISSION_DENIED',
  ),
  NETWORK_NOT_FOUND: defineError(
    'Could not attach to network {name}: rpc error: code = NotFound desc = network {name} not found',
    'NOT_FOUND',
  ),
  PORT_OF_SERVICE: defineError(
    'Bind for {address}:{port} failed: port is already allocated: a service publishes it on every node, see "swarm service ls"',
    'FAILED_PRECONDITION',
    { httpStatus: 500 },
  ),
  NODE_AWAY: defineError('cannot reach node {node}: {why}', 'UNAVAILABLE', { retryable: true }),
  /** The task's service forbids running commands in its containers and accessing their files (`exec=off`). */
  CONTAINER_CLOSED: defineError('access to the container of {task} is not allowed: {why}', 'PERMISSION_DENIED'),
  CLUSTER_VOLUME: defineError(
    'swarm-ts does not support cluster volumes. Use a volume whose driver reaches the same data from every node',
    'UNIMPLEMENTED',
  ),
  /** The volume belongs to a service with `exec=off`. */
  VOLUME_CLOSED: defineError('access to the volume {name} is not allowed: {why}', 'PERMISSION_DENIED'),
  VOLUME_ELSEWHERE: defineError(
    'the driver {driver} stores the volume {name} outside the folders of the engine: copy the files there yourself, or remove the volume first',
    'FAILED_PRECONDITION',
  ),
  VOLUME_AWAITED: defineError(
    'the volume {name} cannot be used yet: its node is still copying data to it',
    'FAILED_PRECONDITION',
    { retryable: true },
  ),
  /** An earlier copy into the volume was interrupted. `{mark}` is a helper volume whose existence records that. */
  VOLUME_UNFILLED: defineError(
    'a copy into the volume {name} did not finish: {why}. The complete data is in the volume {from}. Run "swarm volume cp --replace NODE:{from} NODE:{name}" with the name of this node. To use {name} as it is, run "docker volume rm {mark}" on the node',
    'FAILED_PRECONDITION',
    { retryable: true },
  ),
  VOLUME_NOT_FILLED: defineError(
    'cannot copy into the volume {name}: {why}. All of the new data is in the volume {from}',
    'ABORTED',
  ),
  PORT_SILENT: defineError('nothing answers at port {port} of the container: {why}', 'UNAVAILABLE'),
  NOT_FOR_MANAGERS: defineError(
    'managers may not call {method} {path} of the Docker API on other nodes',
    'PERMISSION_DENIED',
  ),
};
