/** Installs swarm-ts on a host that is in no swarm. */
import type { Io } from '../app.js';
import type { SshHost } from '../remote/ssh.js';
import { hostOver } from './host.js';
import { kitOf, ownPackage } from './packages.js';

/** Gives a host this command's version, unless it has any. Throws HOST_LACKS, and the errors of `Host`. */
export async function installIfMissing(io: Io, ssh: SshHost, hasOwnEngine: boolean): Promise<void> {
  if ((await ssh.run('command -v swarm')).code === 0) return;
  const host = hostOver(ssh, kitOf(io));
  await host.check(hasOwnEngine);
  io.err(`${host.name}: installing swarm-ts ${io.version}\n`);
  await host.adopt(await host.unpack((await ownPackage(io)).archive));
}
