/** The files of the proxy's folder. */
import type { Scheme } from './setup.js';

/** Containers get a subfolder. Their workers may enter it, but no user of the host can. */
export const sharedFolder = (proxyDir: string): string => `${proxyDir}/shared`;
/** Where containers see it. */
export const MOUNTED_AT = '/run/proxy';
export const inside = (file: string): string => `${MOUNTED_AT}/${file}`;

export const SETTINGS_FILE = 'settings.cfg';
export const BACKENDS_FILE = 'backends.cfg';
export const routesFile = (scheme: Scheme): string => `${scheme}.map`;

export const HOLDS_FILE = 'holds.map';
export const CERTIFICATES_FILE = 'certificates.list';
export const certificateFile = (name: string): string => `${name}.pem`;
/** For clients that name no host, or one without a certificate. */
export const FALLBACK = 'fallback';

/** The newest worker's. A new container gets the listening sockets there. */
export const WORKER_SOCKET = 'worker.sock';

/** The newest worker's too. Old workers pass their requests on there. */
export const relayFile = (scheme: Scheme): string => `${scheme}.sock`;

/** The newest worker's waiting room. */
export const WAITING_SOCKET = 'waiting.sock';
/** The agent listens there for the requests that workers log. */
export const REQUESTS_SOCKET = 'requests.sock';

/** The socket of a container's master is renamed when the container is told to stop. */
export interface MasterSocket {
  number: number;
  isRetired: boolean;
}
export const masterFile = ({ number, isRetired }: MasterSocket): string =>
  `${isRetired ? 'retired' : 'master'}.${number}.sock`;
export function masterOf(file: string): MasterSocket | undefined {
  const [, kind, number] = /^(master|retired)\.(\d+)\.sock$/.exec(file) ?? [];
  return kind === undefined ? undefined : { number: Number(number), isRetired: kind === 'retired' };
}
