/**
 * Stack files in memory. Loading includes converting, and printing as for `stack config`. Of 340 public Compose files,
 * the largest has 57 services, 142 aliases and 57 keys in a mapping, so the larger sizes are far beyond the usual.
 */
import assert from 'node:assert/strict';
import { makeNetwork, makeService } from '../../proto/objects.js';
import { convertProject } from '../../stackfiles/convert/convert.js';
import { loadStack } from '../../stackfiles/load.js';
import { computePlan, type PlanInput } from '../../stackfiles/plan/plan.js';
import { renderConfig } from '../../stackfiles/render.js';
import { times, trialOf, type Case, type Trial } from './case.js';

type Files = Record<string, string>;

const lines = (count: number, line: (index: number) => string): string => times(count, line).join('\n');
const web = (more: string): string => `services:\n  web:\n    image: nginx:$TAG\n${more}`;
const service = (i: number): string => `  s${i}:
    image: "nginx:$TAG"
    environment: {A: "\${A:-a}", B: b}
    ports: ["${8000 + i}:80"]
    volumes: ["v${i}:/data"]
    networks: [back]
    depends_on: [${i === 0 ? '' : `s${i - 1}`}]
    deploy: {replicas: 2, resources: {limits: {memory: 64M}}}`;

const services = (size: number): Files => ({
  'a.yml': `services:\n${lines(size, service)}\nnetworks: {back: }\nvolumes:\n${lines(size, (i) => `  v${i}:`)}`,
});
const aliases = (size: number): Files => ({
  'a.yml': `x-base: &base {restart: always, user: "1"}\nservices:\n${lines(size, (i) => `  s${i}: {<<: *base, image: nginx}`)}`,
});
const variables = (size: number): Files => ({
  'a.yml': web(`    user: "$V${size - 1}"`),
  '.env': lines(size, (i) => (i % 10 === 1 ? `V${i}="\${V${i - 1}} and more" # comment` : `V${i}=value ${i}`)),
});
const keys = (size: number): Files => ({
  'a.yml': web(`    environment:\n${lines(size, (i) => `      V${i}: "${i}"`)}`),
});
const ports = (size: number): Files => ({ 'a.yml': web(`    ports: ["10000-${9999 + size}:1-${size}"]`) });

/** Each level is included along two ways. */
function includes(size: number): Files {
  const levels = times(size, (level): [string, string][] => [
    [`${level}.yml`, `include: [a${level}.yml, b${level}.yml]`],
    [`a${level}.yml`, `include: [${level + 1}.yml]`],
    [`b${level}.yml`, `include: [${level + 1}.yml]`],
  ]);
  return { ...Object.fromEntries(levels.flat()), 'a.yml': 'include: [0.yml]', [`${size}.yml`]: web('') };
}

function load(files: Files, tag = '1') {
  const find = (path: string): string | undefined => files[path.slice('/stack/'.length)];
  const { project } = loadStack({
    files: [{ name: 'a.yml', text: files['a.yml'] ?? '' }],
    env: { TAG: tag },
    workingDir: '/stack',
    readFile: (path) => find(path) ?? '',
    fileExists: (path) => find(path) !== undefined,
    toDeploy: true,
  });
  return { specs: convertProject(project, 'shop'), printed: renderConfig(project) };
}

/** `trace`: what the last of the n items leaves in the printed file. */
const loading = (
  what: string,
  size: number,
  filesOf: (size: number) => Files,
  trace: (last: number) => string,
): Case => ({
  name: `stack: load n ${what}`,
  size,
  job: 'linear',
  setUp: (size) => {
    const files = filesOf(size);
    return trialOf(
      () => load(files),
      ({ printed }) => assert.ok(printed.includes(trace(size - 1))),
    );
  },
});

function planning(files: Files, updates: number): Trial {
  const first: PlanInput = {
    stack: 'shop',
    wanted: load(files).specs,
    services: [],
    networks: [
      makeNetwork({ id: 'back', spec: { name: 'shop_back', labels: { 'com.docker.stack.namespace': 'shop' } } }),
    ],
    secrets: [],
    configs: [],
    sameSecrets: new Set(),
    tasks: [],
    images: new Map(),
    prune: true,
  };
  const deployed = computePlan(first).operations.flatMap((operation, index) =>
    operation.kind === 'service' ? makeService({ id: `service${index}`, spec: operation.spec ?? {} }) : [],
  );
  const next = { ...first, services: deployed, wanted: load(files, '2').specs };
  return trialOf(
    () => computePlan(next),
    ({ operations }) => assert.equal(operations.filter(({ action }) => action === 'update').length, updates),
  );
}

export const stackCases: Case[] = [
  loading('services', 30, services, (last) => `s${last}:`),
  loading('aliases', 50, aliases, (last) => `s${last}:`),
  loading('lines of .env', 1000, variables, (last) => `value ${last}`),
  loading('keys of a mapping', 500, keys, (last) => `V${last}:`),
  loading('ports of a range', 300, ports, (last) => String(10_000 + last)),
  loading('levels of includes', 3, includes, () => 'web:'),
  {
    name: 'stack: plan new images for n services',
    size: 30,
    job: 'linear',
    setUp: (size) => planning(services(size), size),
  },
  { name: 'stack: plan a service with n ports', size: 300, job: 'linear', setUp: (size) => planning(ports(size), 1) },
];
