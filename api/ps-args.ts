/**
 * Options of `ps` that show no more than command lines. They are listed whole, since the meaning of a letter depends on
 * the others: "e" selects every process in "-ef", and prints the environment in "-aex".
 */
const HARMLESS = /^(|-ef?|-?[auxw]+)$/;

/**
 * Whether a request for a container's processes may show their environment. That has the secrets which an entrypoint
 * has exported.
 */
export const showsEnvironment = (query: URLSearchParams): boolean =>
  query.getAll('ps_args').some((options) => !HARMLESS.test(options));
