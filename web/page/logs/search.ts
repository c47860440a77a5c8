import { Pattern, type Range } from './pattern.js';

/** Ignores the case of letters. */
export interface Search {
  test(text: string): boolean;
  ranges(text: string): Range[];
}

const QUERY_LENGTH_MAX = 500;

/** Without a query, there is neither a search nor a problem. */
export function searchFor(query: string, isPattern: boolean): { search?: Search; problem?: string } {
  if (query === '') return {};
  if (query.length > QUERY_LENGTH_MAX) return { problem: 'This search is too long' };
  if (!isPattern) return { search: literal(query) };
  try {
    return { search: new Pattern(query) };
  } catch (error) {
    if (error instanceof SyntaxError) return { problem: error.message };
    throw error;
  }
}

function literal(query: string): Search {
  const escaped = new RegExp(query.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&'), 'gi');
  return {
    test: (text) => text.search(escaped) >= 0,
    ranges: (text) => [...text.matchAll(escaped)].map(({ 0: found, index }) => [index, index + found.length]),
  };
}
