/** Parses log lines that are JSON objects into their top-level fields. */

export type JsonLogField = readonly [key: string, value: string];

const TOKEN = /"(?:[^"\\]|\\.)*"|[^"]/gs;

/**
 * Returns the fields in their written order, or undefined if the line is not a JSON object. Values other than strings
 * are kept as written, since JSON.parse would round long numeric ids.
 */
export function parseJsonFields(text: string): JsonLogField[] | undefined {
  if (!isJsonObject(text)) return undefined;
  const parts: string[] = [];
  let [depth, start] = [0, text.indexOf('{') + 1];
  for (const { 0: token, index } of text.matchAll(TOKEN)) {
    if (depth === 1 && (token === ':' || token === ',' || token === '}')) {
      const part = text.slice(start, index).trim();
      parts.push(part.startsWith('"') ? (JSON.parse(part) as string) : part);
      start = index + 1;
    }
    if (token === '{' || token === '[') depth++;
    else if (token === '}' || token === ']') depth--;
  }
  const fields = parts.flatMap((value, index): JsonLogField[] => (index % 2 ? [[parts[index - 1] ?? '', value]] : []));
  return fields.length > 0 ? fields : undefined;
}

function isJsonObject(text: string): boolean {
  if (!text.startsWith('{') || !text.trimEnd().endsWith('}')) return false;
  try {
    return JSON.parse(text) !== null;
  } catch {
    return false;
  }
}

export const LEVEL_KEYS = ['level', 'lvl', 'severity', 'levelname', 'log.level', 'LogLevel', '@l', 's'];
const MESSAGE_KEYS = ['msg', 'message', 'Message', 'event', '@m'];
const TIME_KEYS = ['time', 'timestamp', 'ts', '@timestamp', '@t'];

/** Returns the message, and the other fields without the time and the level, which the row already shows. */
export function summarizeFields(
  fields: readonly JsonLogField[],
  hasLevel: boolean,
): { message: string; others: JsonLogField[] } {
  const [message, time, level] = [MESSAGE_KEYS, TIME_KEYS, hasLevel ? LEVEL_KEYS : []].map((keys) =>
    keys.map((candidate) => fields.find(([key]) => key === candidate)).find(Boolean),
  );
  return { message: message?.[1] ?? '', others: fields.filter((field) => ![message, time, level].includes(field)) };
}
