/** Gives one text to those that differ only in the service with which they begin, as in "shop_web: it is down". */
export function mergeSentences(texts: readonly string[]): string[] {
  const parsed = [...new Set(texts)].map((text) => {
    const [, service = '', finding = text] = /^([\w.-]+_[\w.-]+)(: .*)$/s.exec(text) ?? [];
    return { service, finding };
  });
  return [...Map.groupBy(parsed, ({ finding }) => finding)].map(
    ([finding, alike]) =>
      `${alike.length > 1 ? 'each of ' : ''}${alike.map(({ service }) => service).join(', ')}${finding}`,
  );
}
