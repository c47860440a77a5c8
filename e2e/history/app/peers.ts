/** Requests to other containers of this program. */
import { request, type IncomingMessage } from 'node:http';
import { text } from 'node:stream/consumers';
import type { Answer, NumberStore } from './numbers.js';

export const PORT = 8080;
/** A busy machine is slow, and must fail no request. */
const TIMEOUT_MS = 30_000;

/** Uses a new connection. Rejects unless the status is 200. */
export async function callPeer(host: string, method: string, path: string): Promise<Answer> {
  const call = request({ host, port: PORT, method, path, agent: false, signal: AbortSignal.timeout(TIMEOUT_MS) });
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    call.on('response', resolve).on('error', reject).end();
  });
  const body = await text(response);
  if (response.statusCode !== 200) throw new Error(`${host} answers ${response.statusCode ?? 0}: ${body}`);
  return JSON.parse(body) as Answer;
}

/** Any two majorities share a member, so a read finds every confirmed number. */
export function openQuorumStore(members: readonly string[]): NumberStore {
  const majority = Math.floor(members.length / 2) + 1;
  const askMajority = (method: string, path: string): Promise<Answer[]> =>
    new Promise((resolve, reject) => {
      const answers: Answer[] = [];
      const errors: string[] = [];
      for (const member of members) {
        callPeer(member, method, path).then(
          (answer) => {
            if (answers.push(answer) === majority) resolve([...answers]);
          },
          (error: unknown) => {
            if (errors.push(`${member}: ${String(error)}`) > members.length - majority)
              reject(new Error(`no majority: ${errors.join('; ')}`));
          },
        );
      }
    });
  return {
    async add(number) {
      await askMajority('POST', `/numbers/${number}`);
      return {};
    },
    async read() {
      const answers = await askMajority('GET', '/numbers');
      return { numbers: [...new Set(answers.flatMap(({ numbers = [] }) => numbers))] };
    },
    async check() {
      const answers = await Promise.all(members.map((member) => callPeer(member, 'GET', '/check')));
      return {
        damage: answers.flatMap(({ damage }, index) => (damage ? `${members[index] ?? ''}: ${damage}` : [])).join('; '),
      };
    },
  };
}
