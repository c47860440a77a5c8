/** The table of all that a tab can ask for. A call without a row is refused, and each row names the role that it needs. */
import type { Calls } from '../protocol/calls.js';
import { pictureRows } from './picture/rows.js';
import type { Rows } from './row.js';

export const rows: Rows<Calls> = {
  ...pictureRows,
};
