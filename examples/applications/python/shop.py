"""shop.py SERVERS [IP] is a provider at IP, or else a consumer. It uses nacos-sdk-python with its defaults."""

import asyncio
import sys

from v2.nacos import ClientConfigBuilder, NacosNamingService, RegisterInstanceParam, SubscribeServiceParam


async def show(instances):
    print("providers:", *[f"{i.ip}:{i.port}" for i in instances if i.healthy and i.enabled], flush=True)


async def main(servers, ip=None):
    naming = await NacosNamingService.create_naming_service(ClientConfigBuilder().server_address(servers).build())
    if ip:
        await naming.register_instance(RegisterInstanceParam(service_name="shop", ip=ip, port=8080))
    else:
        await naming.subscribe(SubscribeServiceParam(service_name="shop", subscribe_callback=show))
    await asyncio.Event().wait()


asyncio.run(main(*sys.argv[1:]))
