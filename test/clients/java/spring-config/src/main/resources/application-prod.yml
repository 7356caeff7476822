shop:
  title: packaged for prod
  banner: packaged for prod
