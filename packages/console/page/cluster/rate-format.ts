import { roundedRate } from '@grove/diagnosis';
import { formatCount } from '../human';

export function rateText(perSecond: number): string {
  if (perSecond > 0 && perSecond < 0.1) return '< 0.1/s';
  return `${perSecond >= 1_000 ? formatCount(Math.round(perSecond)) : roundedRate(perSecond)}/s`;
}

export function latencyText(ms: number): string {
  return ms >= 1_000 ? `${roundedRate(ms / 1_000)} s` : `${roundedRate(ms)} ms`;
}
