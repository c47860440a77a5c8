/** For the help of each command that restores volumes. */
export const RESTORE_GAPS_HELP =
  "Extended attributes named trusted.* are not restored. PostgreSQL's unlogged tables are empty, except with stop or dump.";
