/** Returns the options without those that are "", 0, false, [] or {}. The engine uses its own defaults for them. */
export function omitEmpty<T extends object>(options: T): Partial<T> {
  const isSet = (value: unknown): boolean => {
    if (Array.isArray(value)) return value.length > 0;
    return typeof value === 'object' && value !== null ? Object.keys(value).length > 0 : Boolean(value);
  };
  return Object.fromEntries(Object.entries(options).filter(([, value]) => isSet(value))) as Partial<T>;
}
