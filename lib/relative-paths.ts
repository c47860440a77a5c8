/** Whether a normalized relative path is `folder`, or is in it. "." is the folder at which both paths start. */
export const isWithin = (path: string, folder: string): boolean =>
  folder === '.' ? !/^(\/|\.\.(\/|$))/.test(path) : `${path}/`.startsWith(`${folder}/`);
