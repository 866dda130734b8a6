/* Prints the id and the size of each section of the checkpoints that are named, after it has read the section whole. */
#include <saCkpt.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static void check(SaAisErrorT error, const char *call)
{
    if (error == SA_AIS_OK)
        return;
    (void)fprintf(stderr, "%s: %d\n", call, error);
    exit(1);
}

static void read_all(SaCkptHandleT service, const char *text)
{
    SaNameT name = {.length = (SaUint16T)strnlen(text, sizeof name.value)};
    memcpy(name.value, text, name.length);
    SaCkptCheckpointHandleT checkpoint = 0;
    check(saCkptCheckpointOpen(service, &name, NULL, SA_CKPT_CHECKPOINT_READ, SA_TIME_END, &checkpoint), "open");
    SaCkptSectionIterationHandleT iteration = 0;
    check(saCkptSectionIterationInitialize(checkpoint, SA_CKPT_SECTIONS_ANY, 0, &iteration), "iterate");
    SaCkptSectionDescriptorT section;
    while (saCkptSectionIterationNext(iteration, &section) == SA_AIS_OK) {
        SaCkptIOVectorElementT element = {.sectionId = section.sectionId, .dataSize = section.sectionSize};
        element.dataBuffer = malloc(section.sectionSize + 1);
        check(saCkptCheckpointRead(checkpoint, &element, 1, NULL), "read");
        printf("%.*s %llu\n", section.sectionId.idLen, (const char *)section.sectionId.id, (unsigned long long)element.readSize);
        free(element.dataBuffer);
    }
}

int main(int count, char **arguments)
{
    SaCkptHandleT service = 0;
    SaVersionT version = {'B', 2, 2};
    check(saCkptInitialize(&service, NULL, &version), "initialize");
    for (int index = 1; index < count; index++)
        read_all(service, arguments[index]);
    check(saCkptFinalize(service), "finalize");
    return 0;
}
