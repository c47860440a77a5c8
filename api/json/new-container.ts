/**
 * Reads the parts of `POST /containers/create` that swarmd checks or changes before it forwards the request to the
 * engine.
 */
import { parseForEngine } from '../../engine/http/body.js';
import { parseExactJson } from '../../engine/http/exact-json.js';
import type { PortBindings } from '../host-ports.js';
import type { HostConfigMounts } from '../socket-mounts.js';
import { ANY_OBJECT, parseWithShape, type JsonShape } from '../../model/json/shape.js';

export interface NewContainer {
  HostConfig?: HostConfigMounts & { NetworkMode?: string; PortBindings?: PortBindings };
  NetworkingConfig?: { EndpointsConfig?: Record<string, unknown> };
}

/** The expected JSON types of those parts. */
const NEW_CONTAINER_SHAPE: JsonShape = {
  fields: {
    HostConfig: {
      fields: {
        NetworkMode: 'string',
        PortBindings: { map: { list: { fields: { HostIp: 'string', HostPort: 'string' } } } },
        Binds: { list: 'string' },
        Mounts: { list: { fields: { Type: 'string', Source: 'string', Target: 'string', ReadOnly: 'boolean' } } },
        Tmpfs: { map: 'string' },
        ReadonlyRootfs: 'boolean',
      },
    },
    NetworkingConfig: { fields: { EndpointsConfig: ANY_OBJECT } },
  },
};

/**
 * Parses the body so that `JSON.stringify` can serialize it again without loss. Throws BODY_UNREADABLE if it is not
 * JSON, and REQUEST_UNFIT if a field has the wrong type.
 */
export const readNewContainer = (bytes: Buffer): NewContainer =>
  parseWithShape(NEW_CONTAINER_SHAPE, parseForEngine(bytes, parseExactJson));
