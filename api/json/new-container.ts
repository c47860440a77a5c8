/** Reads the parts of `POST /containers/create` that we check or change. */
import { parseForEngine } from '../../engine/http/body.js';
import { parseExact } from '../../engine/http/exact-json.js';
import type { PortBindings } from '../host-ports.js';
import type { Mounting } from '../socket-mounts.js';
import { ANY_OBJECT, readShaped, type Shape } from '../../model/json/shape.js';

export interface NewContainer {
  HostConfig?: Mounting & { NetworkMode?: string; PortBindings?: PortBindings };
  NetworkingConfig?: { EndpointsConfig?: Record<string, unknown> };
}

const NEW_CONTAINER: Shape = {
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

/** Parses the body so that `exactText` can serialize it again without loss. Throws BODY_UNREADABLE, REQUEST_UNFIT. */
export const readNewContainer = (bytes: Buffer): NewContainer =>
  readShaped(NEW_CONTAINER, parseForEngine(bytes, parseExact));
