export { historyQueries } from './queries';
