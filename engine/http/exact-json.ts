/**
 * Parses JSON so that `JSON.stringify` writes its large numbers as they were. Engines use 64-bit numbers, e.g. for limits
 * that mean "no limit", and other programs reject them if they come back rounded. Throws SyntaxError.
 */
export const parseExactJson = (text: string): unknown =>
  JSON.parse(text, (_, value: unknown, { source }) =>
    typeof value === 'number' && Math.abs(value) > Number.MAX_SAFE_INTEGER && source ? JSON.rawJSON(source) : value,
  );
