/** A mirror of nodejs.org on a host of the lab, with HTTPS. */
import { join } from 'node:path';
import type { Lab } from './lab.js';
import { nodeArchiveOf } from './node-release.js';
import { must, until } from './run.js';
import { hostDir } from './state.js';

const PORT = 8443;
const FOLDER = '/run/lab/nodejs';

const PUBLISH = `cd ${FOLDER}; mkdir latest-v26.x; (cd v*; sha256sum *) >latest-v26.x/SHASUMS256.txt
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=mirror \
  -addext subjectAltName=IP:127.0.0.1 -keyout key.pem -out cert.pem`;
const SERVE = `cd ${FOLDER}; exec openssl s_server -quiet -WWW -accept 127.0.0.1:${PORT} -key key.pem -cert cert.pem`;

/** Publishes `program` as the newest release. Returns the command after which a shell on that host downloads it. */
export async function serveNode(lab: Lab, host: string, program: string): Promise<string> {
  const tag = (await must([program, '--version'])).trim();
  await nodeArchiveOf(program, tag.slice(1), join(hostDir(lab.name, host), 'nodejs', tag));
  await lab.must(host, ['sh', '-ec', PUBLISH]);
  await lab.startProgram(host, 'nodejs-mirror', ['sh', '-ec', SERVE]);
  await until('the mirror listens', async () => (await lab.must(host, ['ss', '-Hltn', `sport = :${PORT}`])) !== '');
  return `export SWARM_NODEJS_MIRROR=https://127.0.0.1:${PORT} NODE_EXTRA_CA_CERTS=${FOLDER}/cert.pem no_proxy=127.0.0.1`;
}
