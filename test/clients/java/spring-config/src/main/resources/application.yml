spring:
  config.import: ${location:grove:/config/shop}
  main.banner-mode: off
logging.level.root: warn
logging.level.grovekeeper.spring: info
logging.group.checkout: shop.cart, shop.payment
# No cluster can have this address, so whatever connects without a test's replica fails.
grove.endpoints: 127.0.0.1:0
shop:
  title: packaged
  banner: packaged
