/** Compares what one command did on both sides. Pure. */
import { isDeepStrictEqual } from 'node:util';

export interface Outcome {
  code: number;
  stdout: string;
  stderr: string;
}

export interface Difference {
  /** `exit code`, `stdout` or `stderr`. For JSON, followed by the path of the field: `stdout [0].Spec.Name`. */
  where: string;
  /** Undefined if the value is missing. */
  docker: string | undefined;
  swarm: string | undefined;
}

const WORDS = '[0-9a-z]';
/** Values that always differ between two clusters, with their replacements. */
const OWN: readonly (readonly [RegExp, string])[] = [
  [/SWMTKN-1-[0-9a-z]{50}-[0-9a-z]{25}/g, '<token>'],
  [/SWMKEY-1-[A-Za-z0-9+/]{43}/g, '<key>'],
  [/-----BEGIN CERTIFICATE-----[^-]*-----END CERTIFICATE-----/g, '<certificate>'],
  [/\b[0-9a-f]{64}\b/g, '<digest>'],
  [new RegExp(`\\b${WORDS}{25}\\b`, 'g'), '<id>'],
  [/"10\.(0\.\d+\.0\/24|255\.0\.0\/16)"(?=: ?\{)/g, '"<subnet>"'],
  [/("Index": ?)\d+/g, '$10'],
  [/\bMFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAE[A-Za-z0-9+/]+=*/g, '<public key>'],
  [/("PID": ?)\d+/g, '$10'],
  [/("ID": ?)"[0-9a-z]{12}"/g, '$1"<short id>"'],
  // Lists show shortened ids at the beginning of a line.
  [new RegExp(`^${WORDS}{12}(?=\\s|$)`, 'gm'), '<short id>'],
  [new RegExp(`(?<=\\.\\d+\\.)${WORDS}{12}(?=@)`, 'g'), '<short id>'],
  [/\b\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d(\.\d+)?(Z| ?[+-]\d\d:?\d\d)( UTC)?/g, '<time>'],
  [/\b(About an?|Less than a|\d+) (second|minute|hour)s? ago\b/g, '<time> ago'],
  // The width of columns depends on their content.
  [/ {2,}/g, '  '],
  [/ +$/gm, ''],
];

export function normalise(text: string): string {
  return OWN.reduce((so, [pattern, name]) => so.replace(pattern, name), text);
}

export function compareOutcomes(docker: Outcome, swarm: Outcome): Difference[] {
  const codes = { where: 'exit code', docker: String(docker.code), swarm: String(swarm.code) };
  return [
    ...(docker.code === swarm.code ? [] : [codes]),
    ...compareTexts('stdout', normalise(docker.stdout), normalise(swarm.stdout)),
    ...compareTexts('stderr', normalise(docker.stderr), normalise(swarm.stderr)),
  ];
}

function compareTexts(where: string, docker: string, swarm: string): Difference[] {
  if (docker === swarm) return [];
  const [a, b] = [parsed(docker), parsed(swarm)];
  if (a !== undefined && b !== undefined) return compareJson(`${where} `, a, b);
  const [lines, others] = [docker.split('\n'), swarm.split('\n')];
  if (lines.length !== others.length || lines.length === 1) return [{ where, docker, swarm }];
  return lines.flatMap((line, i) => (line === others[i] ? [] : compareTexts(where, line, others[i] ?? '')));
}

/** Parses a JSON object or array. Returns undefined for any other text. */
function parsed(text: string): unknown {
  if (!/^\s*[[{]/.test(text)) return undefined;
  try {
    return JSON.parse(text) as unknown;
  } catch {
    return undefined;
  }
}

/** The docker command changes the order of an update's variables from run to run. */
const IN_ANY_ORDER = /\.ContainerSpec\.Env$/;

function compareJson(where: string, docker: unknown, swarm: unknown): Difference[] {
  if (IN_ANY_ORDER.test(where)) [docker, swarm] = [docker, swarm].map(inOrder);
  if (isDeepStrictEqual(docker, swarm)) return [];
  if (Array.isArray(docker) && Array.isArray(swarm) && docker.length === swarm.length)
    return docker.flatMap((item, i) => compareJson(`${where}[${i}]`, item, swarm[i]));
  if (!isRecord(docker) || !isRecord(swarm)) return [{ where, docker: shown(docker), swarm: shown(swarm) }];
  const names = [...new Set([...Object.keys(docker), ...Object.keys(swarm)])].sort();
  return names.flatMap((name) => compareJson(`${where}.${name}`, docker[name], swarm[name]));
}

const inOrder = (value: unknown): unknown => (Array.isArray(value) ? (value as unknown[]).toSorted() : value);

const shown = (value: unknown): string | undefined => (value === undefined ? undefined : JSON.stringify(value));

function isRecord(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}
