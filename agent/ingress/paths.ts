/**
 * The names of the files and sockets in the folder that the agent shares with the containers of HAProxy, this node's
 * reverse proxy. "Worker" and "master" are HAProxy's processes, not nodes. After a reload, old workers run beside the
 * newest worker until their connections end.
 */
import type { Scheme } from './setup.js';

/**
 * Returns the folder that the containers mount. It is a subfolder so that HAProxy's workers may enter it, while the
 * permissions of `proxyDir` keep the host's users out.
 */
export const getSharedFolder = (proxyDir: string): string => `${proxyDir}/shared`;
/** The path of the shared folder in the containers. */
export const MOUNTED_AT = '/run/proxy';
export const toContainerPath = (file: string): string => `${MOUNTED_AT}/${file}`;

export const SETTINGS_FILE = 'settings.cfg';
export const BACKENDS_FILE = 'backends.cfg';
export const getRouteMapFile = (scheme: Scheme): string => `${scheme}.map`;

/**
 * The HAProxy map file of "holds": the backends that pause requests because their service has no task, each with its
 * deadline.
 */
export const HOLDS_FILE = 'holds.map';
export const CERTIFICATES_FILE = 'certificates.list';
export const getCertificateFile = (name: string): string => `${name}.pem`;
/** The certificate for clients that name no host, or a host without a certificate. */
export const FALLBACK_CERTIFICATE = 'fallback';

/** The command socket of the newest worker. A new container fetches the listening sockets through it. */
export const WORKER_SOCKET = 'worker.sock';

/** The socket on which the newest worker accepts the requests that old workers pass on. */
export const getRelaySocketFile = (scheme: Scheme): string => `${scheme}.sock`;

/**
 * The socket of the newest worker's waiting room, the part of the proxy in which requests pause while their service has
 * no task.
 */
export const WAITING_SOCKET = 'waiting.sock';
/** The socket on which the agent receives the workers' request logs. */
export const REQUESTS_SOCKET = 'requests.sock';

/**
 * Identifies the socket of a container's master process by the container's sequence number. The socket is renamed
 * ("retired") when the container is told to stop.
 */
export interface MasterSocket {
  number: number;
  isRetired: boolean;
}
export const formatMasterSocketFile = ({ number, isRetired }: MasterSocket): string =>
  `${isRetired ? 'retired' : 'master'}.${number}.sock`;
export function parseMasterSocketFile(file: string): MasterSocket | undefined {
  const [, kind, number] = /^(master|retired)\.(\d+)\.sock$/.exec(file) ?? [];
  return kind === undefined ? undefined : { number: Number(number), isRetired: kind === 'retired' };
}
