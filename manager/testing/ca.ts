/** For tests: a cluster with a first manager that serves NodeCa over real TLS on a free port of this host. */
import { once } from 'node:events';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import type { TLSSocket } from 'node:tls';
import { SystemClock, type Clock, type Millis } from '../../lib/clock.js';
import { getErrorMessage } from '../../lib/errors.js';
import { silentLog } from '../../lib/log.js';
import { SystemRandom } from '../../lib/random.js';
import { isReaderNode } from '../../model/node/readers.js';
import { NodeCa } from '../../proto/load.js';
import { makeNode } from '../../proto/objects.js';
import { LiveIdentity, type Identity } from '../../proto/rpc/identity.js';
import { RpcServer } from '../../proto/rpc/server.js';
import type { Cluster, NodeRole } from '../../proto/types.js';
import {
  createNodeCsr,
  generateKeys,
  Pkcs10CertificateRequest,
  privateKeyToPem,
  SIGNATURE_ALGORITHM,
  X509CertificateGenerator,
} from '../../proto/x509.js';
import { createCluster, getClusterRoot } from '../access/ca/cluster.js';
import { wasDemoted } from '../access/ca/demoted.js';
import type { CfsslSignRequest } from '../access/ca/external.js';
import { crossSign, issueNodeCertificate, type RootCaKeyPair } from '../access/ca/issue.js';
import { createNodeCaHandlers } from '../access/ca/node-ca.js';
import { NodeClockTracker } from '../access/ca/node-clocks.js';
import { issueForSelf } from '../access/ca/sign.js';
import type { MemoryStore } from '../store/memory-store.js';
import { storeWith } from './store.js';

const random = new SystemRandom();

export interface TestCa {
  cluster: Cluster;
  store: MemoryStore;
  root: RootCaKeyPair;
  server: RpcServer;
  clocks: NodeClockTracker;
  /** The first manager's identity. */
  identity: LiveIdentity;
  /** host:port */
  addr: string;
}

/** Starts the first manager. Its node id is "m1". */
export async function startCa(
  clock: Clock,
  { barrier = () => Promise.resolve(), ...more }: { barrier?: () => Promise<void>; strangersMax?: number } = {},
): Promise<TestCa> {
  const cluster = await createCluster({ spec: {}, now: clock.now(), random });
  const identity = new LiveIdentity(await issueForSelf({ cluster, nodeId: 'm1', now: clock.now(), random }));
  const store = await storeWith(clock, [
    { action: 'create', kind: 'cluster', object: cluster },
    { action: 'create', kind: 'node', object: makeNode({ id: 'm1', spec: { role: 'manager' } }) },
  ]);
  const server = new RpcServer({
    clock,
    log: silentLog,
    ...more,
    isRemoved: (id) => !store.view.nodes.get(id),
    wasDemoted: (facts) => wasDemoted(store.view.nodes.get(facts.nodeId), facts),
    isReader: (id) => isReaderNode(store.view.nodes.get(id)),
  });
  const clocks = new NodeClockTracker('m1', clock);
  server.addService(NodeCa.service, createNodeCaHandlers({ store, clock, random, log: silentLog, barrier }, clocks));
  const addr = await server.listenTls('127.0.0.1:0', identity);
  return { cluster, store, root: getClusterRoot(cluster), server, clocks, identity, addr };
}

/** Creates an identity with any subject and validity, signed by `root`, even one that no cluster would issue. */
export async function forge(
  root: RootCaKeyPair,
  subject: { nodeId: string; clusterId: string; role: NodeRole },
  validity: { now: Millis; lifetime: Millis },
): Promise<Identity> {
  const keys = await generateKeys();
  const csr = Buffer.from(await createNodeCsr(keys));
  const certificatePem = await issueNodeCertificate(root, csr, subject, validity, random);
  return { ...subject, certificatePem, keyPem: await privateKeyToPem(keys.privateKey), rootPem: root.certificatePem };
}

export interface TestCfssl {
  url: string;
  /** For each answered request: its profile, and the name in the client's certificate. */
  asked: string[];
  close: () => void;
}

/**
 * Starts an external CA with the sign API of cfssl, over HTTPS with certificates on both sides. It signs with `root`.
 * Its profile "CA" signs roots. Clients must have a certificate of `clients`, PEM. `nodeId`: the name in its
 * certificates, whatever is requested.
 */
export async function startCfssl(root: RootCaKeyPair, clients: string, nodeId?: string): Promise<TestCfssl> {
  const asked: string[] = [];
  const validity = { now: new SystemClock().now(), lifetime: 3_600_000 };
  const own = await forge(root, { nodeId: 'localhost', clusterId: 'ca', role: 'worker' }, validity);
  const answer = async (body: string): Promise<string> => {
    const { certificate_request: csr, subject, profile } = JSON.parse(body) as CfsslSignRequest;
    if (profile === 'CA') return crossSign(await selfSigned(csr), root, random);
    const [{ O = '', OU = '' } = {}] = subject?.names ?? [];
    const role = OU === 'swarm-manager' ? 'manager' : 'worker';
    return issueNodeCertificate(
      root,
      Buffer.from(csr),
      { nodeId: nodeId ?? subject?.CN ?? '', clusterId: O, role },
      validity,
      random,
    );
  };
  const tls = { cert: own.certificatePem, key: own.keyPem, ca: clients, requestCert: true };
  const server = createServer(tls, (request, response) => {
    const parts: Buffer[] = [];
    request.on('data', (part: Buffer) => parts.push(part));
    request.on('end', () => {
      const body = Buffer.concat(parts).toString();
      answer(body).then(
        (certificate) => {
          const by = String((request.socket as TLSSocket).getPeerCertificate().subject.CN);
          asked.push(`${(JSON.parse(body) as CfsslSignRequest).profile ?? 'node'} by ${by}`);
          response.end(JSON.stringify({ success: true, result: { certificate }, errors: [], messages: [] }));
        },
        (error: unknown) => {
          const errors = [{ code: 1, message: getErrorMessage(error) }];
          response.end(JSON.stringify({ success: false, result: null, errors, messages: [] }));
        },
      );
    });
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  return { url: `https://localhost:${port}/api/v1/cfssl/sign`, asked, close: () => server.close() };
}

/** Returns a certificate with the name and key of a request, complete enough for `crossSign`. */
async function selfSigned(csr: string): Promise<string> {
  const request = new Pkcs10CertificateRequest(csr);
  const certificate = await X509CertificateGenerator.create({
    subject: request.subjectName,
    publicKey: request.publicKey,
    signingKey: (await generateKeys()).privateKey,
    signingAlgorithm: SIGNATURE_ALGORITHM,
  });
  return certificate.toString('pem');
}
