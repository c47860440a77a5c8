/** Deploy keys and host keys, with the programs of OpenSSH. */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { swarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import type { DeployKey } from '../../manager/services/follows/runner.js';
import type { DeployKeyType, GitRemote } from '../../model/follow/remote.js';
import {
  createMissingProgramError,
  describeFailure,
  NOT_FOUND_CODE,
  runProgram,
  type ProgramHost,
} from './programs.js';

/** The best first. */
const KEY_TYPES = ['ssh-ed25519', 'ecdsa-sha2-nistp256', 'ecdsa-sha2-nistp384', 'ecdsa-sha2-nistp521', 'ssh-rsa'];

/** `folder` is private, and the caller removes it. */
export async function generateDeployKey(
  host: ProgramHost,
  { folder, comment, type }: { folder: string; comment: string; type: DeployKeyType },
  signal: AbortSignal,
): Promise<DeployKey> {
  const argv = ['ssh-keygen', '-q', '-t', type, '-N', '', '-C', comment, '-f', 'key'];
  const result = await runProgram(host, argv, { cwd: folder, timeout: limits.follow_poll_ms, signal });
  if (result.code === NOT_FOUND_CODE) throw createMissingProgramError('ssh-keygen', 'ssh');
  if (result.code !== 0) throw swarmError('INTERNAL', { detail: `ssh-keygen has failed: ${describeFailure(result)}` });
  const read = (name: string): Promise<string> => readFile(join(folder, name), 'utf8');
  return { privateKey: await read('key'), publicKey: (await read('key.pub')).trim() };
}

/** Returns the keys as "TYPE BASE64", the best first. Throws GIT_UNREACHABLE if there is none. */
export async function scanHostKeys(host: ProgramHost, remote: GitRemote, signal: AbortSignal): Promise<string[]> {
  const argv = ['ssh-keyscan', '-T', '10', '-t', 'ed25519,ecdsa,rsa', '-p', String(remote.port), remote.host];
  const result = await runProgram(host, argv, { cwd: '/', timeout: limits.follow_poll_ms, signal });
  if (result.code === NOT_FOUND_CODE) throw createMissingProgramError('ssh-keyscan', 'ssh');
  const found = [...result.stdout.matchAll(/^[^#\s]\S* (\S+ [\w+/=]+)$/gm)].map(([, key = '']) => key);
  const keys = KEY_TYPES.flatMap((type) => found.find((key) => key.startsWith(`${type} `)) ?? []);
  if (keys.length > 0) return keys;
  const what = `the host key of ${remote.host}, port ${remote.port}`;
  const detail = result.stderr.trim() === '' ? 'no SSH server answers there' : describeFailure(result);
  throw swarmError('GIT_UNREACHABLE', { what, detail });
}
