/** What a host needs before swarm-ts can be installed there, and how to get it on each distribution. Pure. */
import { ADVISED_NODES, OLDEST_NODE } from '../../host/check.js';
import { isOlder } from './release.js';

/** Prints one fact on each line. It needs only sh. An engine that does not run still tells its version. */
export const FACTS_SCRIPT = `echo "system=$(uname -s)"
echo "family=$(. /etc/os-release 2>/dev/null && echo "$ID $ID_LIKE")" 2>/dev/null
echo "node=$(node --version 2>/dev/null)"
echo "dockerd=$(dockerd --version 2>/dev/null)"
engine=$(docker version --format '{{.Server.Version}}' 2>/dev/null) && echo "engine=$engine"
command -v docker >/dev/null && echo client=yes
true`;

const OLDEST_ENGINE = '20.10';

interface Advice {
  docker: string;
  node: string;
}

const START = 'systemctl enable --now docker';
const FROM_NODEJS =
  'unpack the archive for Linux from https://nodejs.org/en/download into /usr/local, with "tar -xf FILE -C /usr/local --strip-components=1 --no-same-owner". Commands that ssh runs do not find a Node.js of nvm';
const fromDocker = (page: string): string => `see https://docs.docker.com/engine/install/${page}`;
/** Not every release of Debian and Ubuntu has a Node.js that is new enough. */
const NODE_BY_APT = `if "apt-cache policy nodejs" shows ${OLDEST_NODE.join('.')} or later, run "apt-get install nodejs npm". Otherwise ${FROM_NODEJS}`;
const BY_APT: Advice = { docker: 'run "apt-get update && apt-get install docker.io"', node: NODE_BY_APT };

/** By the words of ID and ID_LIKE in os-release(5). */
const ADVICE = new Map<string, Advice>([
  ['debian', BY_APT],
  ['ubuntu', BY_APT],
  ['amzn', { docker: `run "dnf install docker && ${START}"`, node: 'run "dnf install nodejs22"' }],
  ['rhel', { docker: fromDocker('rhel/'), node: `run "dnf module install nodejs:22", or ${FROM_NODEJS}` }],
  ['fedora', { docker: `run "dnf install moby-engine && ${START}"`, node: 'run "dnf install nodejs npm"' }],
  ['suse', { docker: `run "zypper install docker && ${START}"`, node: 'run "zypper install nodejs22 npm22"' }],
  ['arch', { docker: `run "pacman -S docker && ${START}"`, node: 'run "pacman -S nodejs npm"' }],
  [
    'alpine',
    {
      docker: 'run "apk add docker && rc-update add docker && service docker start"',
      node: 'run "apk add nodejs npm"',
    },
  ],
]);
const FOR_OTHERS: Advice = { docker: fromDocker(''), node: FROM_NODEJS };

/**
 * Returns a sentence for each thing that the host lacks. `output`: of FACTS_SCRIPT. `hasOwnEngine`: the user has named
 * an engine, which swarmd checks itself.
 */
export function lacksOf(output: string, hasOwnEngine: boolean): string[] {
  const fact = (name: string): string => new RegExp(`^${name}=(.*)$`, 'm').exec(output)?.[1]?.trim() ?? '';
  const versionIn = (name: string): string | undefined => /\d+\.\d+[.\d]*/.exec(fact(name))?.[0];
  if (fact('system') !== 'Linux') return [`It runs ${fact('system')}, and a node needs Linux.`];
  const [advice = FOR_OTHERS] = fact('family')
    .split(' ')
    .flatMap((id) => ADVICE.get(id) ?? []);

  const lacks: string[] = [];
  const node = versionIn('node');
  const advised = `To install it (${ADVISED_NODES} is best), ${advice.node}`;
  if (node === undefined) lacks.push(`Node.js is missing, or is not in the PATH of commands that ssh runs. ${advised}`);
  else if (isOlder(node, OLDEST_NODE.join('.')))
    lacks.push(`Node.js ${node} is too old: ${OLDEST_NODE.join('.')} is needed. ${advised}`);
  if (hasOwnEngine) return lacks;

  const engine = versionIn('engine') ?? versionIn('dockerd');
  if (engine === undefined) lacks.push(`Docker Engine is missing. To install it, ${advice.docker}`);
  else if (isOlder(engine, OLDEST_ENGINE))
    lacks.push(`Docker Engine ${engine} is too old: ${OLDEST_ENGINE} is needed. For a newer one, ${fromDocker('')}`);
  else if (fact('client') !== '' && fact('engine') === '')
    lacks.push(`Docker Engine does not run. With systemd, run "${START}"`);
  return lacks;
}
