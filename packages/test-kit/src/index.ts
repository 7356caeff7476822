export { SeededRandom, seededRandom } from './seeded-random';
