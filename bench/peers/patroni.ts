/** Debian's Patroni in synchronous mode, with etcd on three lab hosts, and PostgreSQL on all but the clients' host. */
import type { Lab } from '../../e2e/lab/lab.js';
import { must } from '../../e2e/lab/run.js';
import { isInstalled } from './peer.js';
import { poll } from './poll.js';

export const CLIENT_HOST = 'h1';
export const SERVERS = ['h2', 'h3'] as const;
export const HOSTS = [CLIENT_HOST, ...SERVERS];
export const BIN = '/usr/lib/postgresql/15/bin';
export const LOGIN = { username: 'postgres', password: 'open' };

const HOME = '/var/lib/patroni';
const CONFIG = `${HOME}/patroni.yml`;
const AS_POSTGRES = ['setpriv', '--reuid=postgres', '--regid=postgres', '--clear-groups', 'env', '-C', HOME];
/** Each look starts curl, and none of these waits is timed. */
const SLOWLY = { everyMs: 500 };

/** In seconds. */
export interface Timeouts {
  ttl: number;
  loop_wait: number;
  retry_timeout: number;
}

export interface Roles {
  primary: string;
  standby: string;
}

export const hasPatroni = (): Promise<boolean> =>
  isInstalled(
    'Patroni',
    ['patroni', 'etcd', `${BIN}/postgres`],
    'apt-get install patroni python3-etcd etcd-server postgresql-15',
  );

export async function patroniVersions(): Promise<string> {
  const outputs = await Promise.all(['patroni', 'etcd', `${BIN}/postgres`].map((each) => must([each, '--version'])));
  return outputs.map((output) => output.split('\n')[0]).join(', ');
}

export async function startPatroni(lab: Lab, timeouts: Timeouts): Promise<void> {
  const url = (host: string, port: number): string => `http://${lab.address(host)}:${port}`;
  for (const host of HOSTS) {
    await lab.startProgram(host, 'etcd', [
      ...['etcd', '--name', host, '--data-dir', '/var/lib/etcd'],
      ...['--listen-client-urls', url(host, 2379), '--advertise-client-urls', url(host, 2379)],
      ...['--listen-peer-urls', url(host, 2380), '--initial-advertise-peer-urls', url(host, 2380)],
      ...['--initial-cluster', HOSTS.map((each) => `${each}=${url(each, 2380)}`).join()],
    ]);
  }
  await poll('etcd is healthy', () => curl(lab, `${url(CLIENT_HOST, 2379)}/health`), SLOWLY);
  for (const host of SERVERS) {
    await lab.must(host, ['install', '-d', '-o', 'postgres', HOME, '/run/postgresql']);
    await lab.must(host, ['tee', CONFIG], { input: JSON.stringify(configOf(lab, host, timeouts)) });
    await lab.startProgram(host, 'patroni', [...AS_POSTGRES, 'patroni', CONFIG]);
    await poll(`PostgreSQL runs on ${host}`, () => curl(lab, `${url(host, 8008)}/health`), SLOWLY);
  }
}

function configOf(lab: Lab, host: string, timeouts: Timeouts): object {
  const at = (port: number) => ({
    listen: `${lab.address(host)}:${port}`,
    connect_address: `${lab.address(host)}:${port}`,
  });
  return {
    scope: 'shop',
    name: host,
    restapi: at(8008),
    etcd3: { hosts: HOSTS.map((each) => `${lab.address(each)}:2379`) },
    watchdog: { mode: 'off' }, // lab hosts share /dev, so a watchdog would reset the machine
    bootstrap: { dcs: { ...timeouts, synchronous_mode: true, postgresql: { parameters: { max_connections: 40 } } } },
    postgresql: {
      ...at(5432),
      bin_dir: BIN,
      data_dir: `${HOME}/data`,
      pgpass: `${HOME}/pgpass`,
      authentication: { superuser: LOGIN, replication: { ...LOGIN, username: 'replicator' } },
      pg_hba: ['host all all all scram-sha-256', 'host replication all all scram-sha-256'],
      basebackup: { checkpoint: 'fast' },
    },
  };
}

/** Waits until the standby is synchronous, and so may take over. */
export function protectedRoles(lab: Lab): Promise<Roles> {
  const look = async (): Promise<Roles | undefined> => {
    const answer = await curl(lab, `http://${SERVERS[0]}:8008/cluster`);
    const { members } = JSON.parse(answer) as { members: { name: string; role: string; state: string }[] };
    const running = members.filter(({ state }) => state === 'running' || state === 'streaming');
    const [primary, standby] = ['leader', 'sync_standby'].map((wanted) => running.find(({ role }) => role === wanted));
    return primary && standby && { primary: primary.name, standby: standby.name };
  };
  return poll('Patroni has a synchronous standby', look, SLOWLY);
}

/** Sends the request of `patronictl switchover`. */
export function switchOver(lab: Lab, { primary, standby }: Roles): Promise<string> {
  return curl(
    lab,
    `http://${primary}:8008/switchover`,
    '--json',
    JSON.stringify({ leader: primary, candidate: standby }),
  );
}

function curl(lab: Lab, ...args: string[]): Promise<string> {
  return lab.must(CLIENT_HOST, ['curl', '--silent', '--show-error', '--fail', '--noproxy', '*', ...args]);
}
