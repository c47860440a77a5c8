/** For tests: asks all that the role `view` may ask, by the tables of the control API, the Docker API and the page. */
import assert from 'node:assert/strict';
import type { Readable } from 'node:stream';
import type { Client } from '@grpc/grpc-js';
import * as v from 'valibot';
import type { Millis } from '../../lib/clock.js';
import { getErrorMessage } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import { CLUSTER_CALL_ROLES, DOCKER_REQUEST_ROLES, NODE_CALL_ROLES } from '../../model/access/table.js';
import { getMessageFields, getServiceMethods } from '../../proto/messages.js';
import { callHandlers } from '../../web/server/calls.js';
import type { TestTab } from '../../web/server/testing/tab.js';
import { unary } from './hosts.js';

/** What there is to ask about. */
export interface Subjects {
  stack: string;
  now: Millis;
  services: readonly string[];
  tasks: readonly string[];
  /** Names or ids of the objects of all other kinds. */
  others: readonly string[];
}

function refsFor(call: string, { stack, services, tasks, others }: Subjects): readonly string[] {
  if (/node/i.test(call)) return others;
  if (/service|routes|where/i.test(call)) return services;
  return /task/i.test(call) ? tasks : [stack, ...others];
}

/** The answers and the errors of each call, as text. */
export type Answers = Map<string, string[]>;

/** Shows bytes as text too. */
export const asText = (answer: unknown): string =>
  JSON.stringify(answer, (_, part: { type?: unknown; data: number[] } | null) =>
    part?.type === 'Buffer' ? Buffer.from(part.data).toString() : part,
  );

/** Sends each request. One must succeed, or the test would only look at refusals. */
async function askAll<Request>(call: string, requests: Request[], ask: (request: Request) => Promise<unknown>) {
  const texts = new Set<string>();
  let isAnswered = false;
  for (const request of new Map(requests.map((one) => [JSON.stringify(one), one])).values()) {
    const [result] = await Promise.allSettled([ask(request)]);
    isAnswered ||= result.status === 'fulfilled';
    texts.add(result.status === 'fulfilled' ? asText(result.value) : getErrorMessage(result.reason));
  }
  assert.ok(isAnswered || UNANSWERED.includes(call), `${call} has only failed: ${[...texts].join('; ')}`);
  return [call, [...texts]] satisfies [string, string[]];
}

/** Without restic, these have only their errors. */
const UNANSWERED = ['ListBackups', 'ListBackupSets', 'page: volume.backups', 'page: sets.stored'];

const forView = (table: Readonly<Record<string, string>>): string[] =>
  Object.keys(table).filter((name) => table[name] === 'view');

const KINDS = ['service', 'task', 'node', 'secret', 'config', 'network'];

export async function controlAnswers(control: Client, local: Client, subjects: Subjects): Promise<Answers> {
  const answers: Answers = new Map();
  for (const [method, { requestType, responseStream }] of Object.entries(getServiceMethods('Control'))) {
    const name = method.replace(/^Stream/, 'List').replace(/^./, (first) => first.toLowerCase());
    if (!forView(CLUSTER_CALL_ROLES).includes(name)) continue;
    const fields = getMessageFields(requestType);
    const requests = refsFor(method, subjects).flatMap((ref) => {
      const options = { tail: -1, stdout: true, stderr: true };
      const since = new Date(0).toISOString();
      const all = Object.entries({
        ref,
        target: '',
        options,
        scope: { stack: subjects.stack },
        filter: { stdout: true, stderr: true },
        since,
        with_data: true,
        with_services: true,
        kinds: KINDS,
      });
      const plain = Object.fromEntries(all.filter(([field]) => field in fields));
      const variants = { stack: subjects.stack, events: true, problems: true };
      const known = Object.entries(variants).filter(([field]) => /^(string|bool)$/.test(fields[field]?.type ?? ''));
      return [plain, ...known.map(([field, value]) => ({ ...plain, [field]: value }))];
    });
    const ask = responseStream ? streamed : unaryCall;
    answers.set(...(await askAll(method, requests, (request) => ask(control, method, request))));
  }
  for (const method of forView(NODE_CALL_ROLES))
    answers.set(...(await askAll(method, [{}], (request) => unaryCall(local, method, request))));
  return answers;
}

const unaryCall = unary as (client: Client, method: string, request: object) => Promise<unknown>;

/** A watch ends when it has told all that there is. */
async function streamed(client: Client, method: string, request: object): Promise<unknown[]> {
  const open = Reflect.get(client, method) as (request: object) => Readable & { cancel(): void };
  const stream = open.call(client, request).on('error', () => undefined);
  const messages: unknown[] = [];
  for await (const message of stream as AsyncIterable<{ synced?: unknown }>) {
    messages.push(message);
    if (message.synced) break;
  }
  stream.cancel();
  return messages;
}

type AskDocker = (line: string) => Promise<{ status: number | undefined; text: string }>;

export async function dockerAnswers(ask: AskDocker, subjects: Subjects): Promise<Answers> {
  const answers: Answers = new Map();
  // The control API is behind this one.
  for (const row of forView(DOCKER_REQUEST_ROLES).filter((one) => one !== 'POST /swarm/control')) {
    const query = 'stdout=1&stderr=1&details=1&verbose=1&status=1&insertDefaults=1&stream=0';
    const filters = (ref: string): string => (row.endsWith('where') ? JSON.stringify({ ref: [ref] }) : '');
    const lines = refsFor(row, subjects).map(
      (ref) => `${row.replace(/\{\w+\}/, ref)}?${query}&filters=${encodeURIComponent(filters(ref))}`,
    );
    const answer = async (line: string): Promise<string> => {
      const { status, text } = await ask(line);
      if (status !== 200) throw new Error(text);
      return text.replace(/(?<="Data":")[^"]+/g, (data) => Buffer.from(data, 'base64').toString());
    };
    answers.set(...(await askAll(row, lines, answer)));
  }
  return answers;
}

export async function pageAnswers(tab: TestTab, subjects: Subjects): Promise<Answers> {
  const answers: Answers = new Map();
  const { stack } = subjects;
  const times = { since: new Date(0).toISOString(), until: '', time: subjects.now };
  const source = { kind: 'stack', name: stack };
  const query = { source, of: 'output', pattern: '', ignoresCase: false, since: '', until: '' };
  const logs = { ...query, query, from: null, toward: 'earlier', known: [], searchedAt: 0 };
  const revisions = [0, 1].map((from) => ({ from, to: null, last: 100, revision: 1 }));
  for (const [name, { role, request: shape }] of Object.entries(callHandlers)) {
    if (role !== 'view') continue;
    // A call takes the fields that it knows.
    const requests = refsFor(name, subjects)
      .map((ref) => ({
        service: ref,
        name: ref,
        id: ref,
        subject: ref,
        node: '',
        kind: '',
        stack,
        most: limits.page_happenings_max,
        ...times,
      }))
      .flatMap((all) => [logs, ...revisions].map((more) => v.safeParse(shape, { ...all, ...more })))
      .flatMap(({ success, output }) => (success ? [output] : []));
    const first = (request: unknown): Promise<unknown> => {
      const call = tab.callAny(name, request);
      return call.next().finally(() => call.cancel());
    };
    answers.set(...(await askAll(`page: ${name}`, requests, first)));
  }
  return answers;
}
